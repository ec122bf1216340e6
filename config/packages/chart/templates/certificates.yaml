{{- $name := include "lockservice.name" . }}
{{- $values := .Values.tls.certManager }}
{{- if $values.issuer }}
{{- range $id := untilStep 1 (int (add1 .Values.replicas)) 1 }}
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
    - {{ $name }}-{{ $id }}.{{ $name }}-replicas
    - {{ $name }}
    - {{ $name }}.{{ $.Release.Namespace }}.svc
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
