{{- $ports := include "lockservice.ports" . | fromYaml }}
{{- range $group := include "lockservice.groups" . | fromYamlArray }}
{{- with and $group.count $ }}
{{- $name := $group.name }}
---
# For clients: any replica answers any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lockservice.labels" . | nindent 4 }}
  annotations: {{ toJson $group.service.annotations }}
spec:
  {{- include "lockservice.exposure" $group.service | nindent 2 }}
  selector: {app: {{ $name }}}
  ports:
    - {name: http, port: {{ $ports.http }}, appProtocol: https}
    {{- range $key, $port := pick $ports "zookeeper" "zookeeperPlain" }}
    - {name: {{ kebabcase $key }}, port: {{ $port }}}
    {{- end }}
---
# Gives each replica its host name, even before it is ready: the cell needs a majority to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-replicas
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lockservice.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ $name }}}
  ports:
    - {name: http, port: {{ $ports.http }}, appProtocol: https}
    - {name: bus, port: {{ $ports.bus }}}
{{- range $suffix, $service := .Values.dns.enabled | ternary $group.dnsServices dict }}
---
# DNS has no credentials, so a load balancer for the other ports does not expose it.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $suffix }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "lockservice.labels" $ | nindent 4 }}
  annotations: {{ toJson .annotations }}
spec:
  {{- include "lockservice.exposure" $service | nindent 2 }}
  {{- if or $group.observes (eq $suffix "dns-fallback") }}
  # A replica that reaches no quorum is not ready, and can still give stale answers.
  publishNotReadyAddresses: true
  {{- end }}
  selector: {app: {{ $name }}}
  ports:
    - {name: dns, port: 53, targetPort: {{ $ports.dns }}, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: {{ $ports.dns }}, protocol: TCP}
{{- end }}
{{- end }}
{{- end }}
