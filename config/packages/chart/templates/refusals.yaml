{{- /* Refuses what values.schema.json cannot see, or cannot explain. Creates nothing. */}}
{{- $name := include "lockservice.name" . }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" $name) }}
  {{- fail (printf "%s cannot name the pods: set `name` to at most 52 small letters, digits and hyphens, with a letter first" $name) }}
{{- end }}
{{- /* Two cells of one name would overwrite each other's objects. Only .Release is shared by all subcharts, so it keeps the names. */}}
{{- range include "lockservice.members" . | fromYamlArray }}
  {{- $key := printf "lockservice/%s" .group }}
  {{- if ne (get $.Release $key | default $.Template.BasePath) $.Template.BasePath }}
    {{- fail (printf "two cells have the name %s: give the new one another `name`" .group) }}
  {{- end }}
  {{- $_ := set $.Release $key $.Template.BasePath }}
{{- end }}
{{- if and (.Values.observers).replicas (or (gt (len $name) 43) (gt (int .Values.replicas) 100)) }}
  {{- fail "observers need a `name` of at most 43 characters, and at most 100 `replicas`" }}
{{- end }}
{{- if and (hasKey .Values "enabled") (not .Values.enabled) }}
  {{- fail (printf "`enabled: false` has no effect here: give the parent chart's dependency `condition: %s.enabled`" .Chart.Name) }}
{{- end }}
{{- range $key, $_ := pick (.Values.config | default dict) "cell" "replicas" "tls" }}
  {{- fail (printf "the chart sets config.%s itself: use the value `%s`" $key $key) }}
{{- end }}
{{- range $value, $labels := pick .Values "commonLabels" "podLabels" }}
  {{- if hasKey ($labels | default dict) "app" }}
    {{- fail (printf "the chart finds its replicas by the label `app`: remove it from %s" $value) }}
  {{- end }}
{{- end }}
{{- range .Values.extraEnv }}
  {{- if eq .name "JDK_JAVA_OPTIONS" }}
    {{- fail "the chart sets JDK_JAVA_OPTIONS itself: use the value `javaOptions`" }}
  {{- else if eq .name "POD" }}
    {{- fail "a replica takes its id from the variable POD: remove it from extraEnv" }}
  {{- end }}
{{- end }}
{{- if regexMatch "-Xmx|-XX:MaxHeapSize" (.Values.javaOptions | default "") }}
  {{- fail "the container's memory must fit the heap: set `heapMiB`, and remove the heap's size from javaOptions" }}
{{- end }}
{{- if and (.Values.dns.fallback).enabled (not (and .Values.dns.enabled (int ((.Values.config).dns).staleTtlMs))) }}
  {{- fail "dns.fallback needs dns.enabled, and stale answers: set config.dns.staleTtlMs to 1000" }}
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
{{- range $group := include "lockservice.groups" . | fromYamlArray }}
{{- $running := lookup "apps/v1" "StatefulSet" $.Release.Namespace .name | dig "spec" dict }}
{{- /* Another program may have a StatefulSet with the name for observers. */}}
{{- $count := eq (int (dig "ordinals" "start" 0 $running)) (int .first) | ternary $running.replicas 0 }}
{{- range $id := untilStep (int (add .first .count)) (int (add .first $count)) 1 }}
  {{- $removed := false }}
  {{- range lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $group.name $id) | dig "status" "containerStatuses" list }}
    {{- if and (eq .name "replica") (not .ready) }}
      {{- $removed = eq 0 (int (dig "state" "terminated" "exitCode" (dig "lastState" "terminated" "exitCode" 1 .) .)) }}
    {{- end }}
  {{- end }}
  {{- if not $removed }}
    {{- $first := printf "before you lower `%s`, run `lockctl members remove %d` and wait until that replica has ended." $group.value $id }}
    {{- fail (printf "%s If it is removed and its pod cannot run, lower the number with `kubectl scale` first" $first) }}
  {{- end }}
{{- end }}
{{- end }}
