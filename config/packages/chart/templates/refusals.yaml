{{- /* Refuses what values.schema.json cannot see, or cannot explain. Creates nothing. */}}
{{- $name := include "lockservice.name" . }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" $name) }}
  {{- fail (printf "%s cannot name the pods: set `name` to at most 52 small letters, digits and hyphens, with a letter first" $name) }}
{{- end }}
{{- /* Two cells of one name would overwrite each other's objects. Only .Release is shared by all subcharts, so it keeps the names. */}}
{{- $key := printf "lockservice/%s" $name }}
{{- if hasKey .Release $key }}
  {{- fail (printf "two cells have the name %s: give the new one another `name`" $name) }}
{{- end }}
{{- $_ := set .Release $key true }}
{{- if and (hasKey .Values "enabled") (not .Values.enabled) }}
  {{- fail (printf "`enabled: false` has no effect here: give the parent chart's dependency `condition: %s.enabled`" .Chart.Name) }}
{{- end }}
{{- range $key, $_ := pick (.Values.config | default dict) "cell" "replicas" "tls" }}
  {{- fail (printf "the chart sets config.%s itself: use the value `%s`" $key $key) }}
{{- end }}
{{- if and .Values.tls.secret .Values.tls.certManager.issuer }}
  {{- fail "set either tls.secret or tls.certManager.issuer" }}
{{- end }}
{{- if and .Values.dns.enabled (not (regexMatch "^[A-Za-z0-9]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?$" .Values.cell)) }}
  {{- fail "with dns.enabled, `cell` must have 1 to 63 letters, digits and hyphens" }}
{{- end }}
{{- if and .Values.zookeeper.plainPrincipal (not .Values.zookeeper.enabled) }}
  {{- fail "zookeeper.plainPrincipal needs zookeeper.enabled" }}
{{- end }}
{{- if and .Values.prometheus.enabled (not (and .Values.prometheus.tokenSecret .Values.tokens.secret)) }}
  {{- fail "Prometheus needs a token to read the metrics: set prometheus.tokenSecret and tokens.secret" }}
{{- end }}

{{- /* The rest asks the cluster, so `helm template`, `helm rollback` and Argo CD skip it. */}}
{{- if and .Values.backup.claim (gt (int .Values.replicas) 1) }}
  {{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace .Values.backup.claim }}
    {{- if not (has "ReadWriteMany" .spec.accessModes) }}
      {{- fail "all pods mount backup.claim, so name a claim with the mode ReadWriteMany" }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* A member without a pod is down, and the disruption budget does not know. Only a removed replica ends with status 0. */}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 }}
{{- range $id := untilStep (int (add1 .Values.replicas)) (int (add1 $running)) 1 }}
  {{- $removed := false }}
  {{- range lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name $id) | dig "status" "containerStatuses" list }}
    {{- if and (eq .name "replica") (not .ready) }}
      {{- $removed = eq 0 (int (dig "state" "terminated" "exitCode" (dig "lastState" "terminated" "exitCode" 1 .) .)) }}
    {{- end }}
  {{- end }}
  {{- if not $removed }}
    {{- $first := printf "before you lower `replicas`, run `lockctl members remove %d` and wait until that replica has ended." $id }}
    {{- fail (printf "%s If it is removed and its pod cannot run, lower the number with `kubectl scale` first" $first) }}
  {{- end }}
{{- end }}
