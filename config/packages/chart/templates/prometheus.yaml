{{- $name := include "lockservice.name" . }}
{{- $labels := merge (dict) (.Values.prometheus.labels | default dict) (include "lockservice.labels" . | fromYaml) }}
{{- if .Values.prometheus.enabled }}
{{- range $group := include "lockservice.groups" . | fromYamlArray }}
{{- with and $group.count $ }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $group.name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {app: {{ $group.name }}}
  podMetricsEndpoints:
    - port: http
      scheme: https
      interval: 10s
      authorization:
        credentials: {name: {{ quote .Values.prometheus.tokenSecret }}, key: token}
      tlsConfig:
        serverName: {{ $group.name }}
        ca:
          {{- if include "lockservice.trustsIssuer" . }}
          secret: {name: {{ $name }}-replica-1, key: ca.crt}
          {{- else }}
          secret: {name: {{ include "lockservice.tlsSecret" . | quote }}, key: authority.pem}
          {{- end }}
      relabelings:
        # The alerts expect a job for each cell, whose name starts with lockservice.
        - {action: replace, targetLabel: job, replacement: lockservice/{{ .Release.Namespace }}/{{ $name }}}
        # A pod's address changes with each update.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- end }}
{{- if .Values.prometheus.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  {{- .Files.Get "files/alerts.yml" | required "files/alerts.yml is empty" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- end }}
