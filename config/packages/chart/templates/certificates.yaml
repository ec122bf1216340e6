{{- $name := include "lockservice.name" . }}
{{- $values := .Values.tls.certManager }}
{{- $namespace := .Release.Namespace }}
{{- if $values.issuer }}
{{- range include "lockservice.members" . | fromYamlArray }}
{{- $id := .id }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-replica-{{ $id }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "lockservice.labels" $ | nindent 4 }}
spec:
  secretName: {{ $name }}-replica-{{ $id }}
  issuerRef: {{ toJson $values.issuer }}
  commonName: replica-{{ $id }}
  dnsNames:
    {{- /* A client checks the name as it was given, and a pod's search path finds a host by each of these. */}}
    {{- range $host := list (printf "%s.%s-replicas" .pod .group) .group (printf "%s-replicas" .group) }}
    - {{ $host }}
    - {{ $host }}.{{ $namespace }}
    - {{ $host }}.{{ $namespace }}.svc
    - {{ $host }}.{{ include "lockservice.domain" $ }}
    {{- end }}
    - localhost
    {{- range $values.dnsNames }}
    - {{ quote . }}
    {{- end }}
  {{- with $values.ipAddresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8}
{{- end }}
{{- end }}
