{{- $name := include "lockservice.name" . }}
{{- $ports := include "lockservice.ports" . | fromYaml -}}
# For clients: any replica answers any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lockservice.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  {{- include "lockservice.exposure" .Values.service | nindent 2 }}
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
{{- if .Values.dns.enabled }}
---
# DNS has no credentials, so a load balancer for the other ports does not expose it.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-dns
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lockservice.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.dns.service.annotations }}
spec:
  {{- include "lockservice.exposure" .Values.dns.service | nindent 2 }}
  selector: {app: {{ $name }}}
  ports:
    - {name: dns, port: 53, targetPort: {{ $ports.dns }}, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: {{ $ports.dns }}, protocol: TCP}
{{- end }}
