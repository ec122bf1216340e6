{{- define "lockservice.name" -}}
{{ .Values.name | default .Release.Name }}
{{- end }}

{{- define "lockservice.labels" -}}
{{ merge (include "lockservice.ownLabels" . | fromYaml) (.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{- /* What the values add to the labels of each pod. */}}
{{- define "lockservice.podLabels" -}}
{{ mergeOverwrite (dict) (.Values.commonLabels | default dict) (.Values.podLabels | default dict) | toYaml }}
{{- end }}

{{- define "lockservice.ownLabels" -}}
app.kubernetes.io/name: lockservice
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | replace "+" "_" | quote }}
{{- end }}

{{- define "lockservice.tlsSecret" -}}
{{ .Values.tls.secret | default (printf "%s-certs" (include "lockservice.name" .)) }}
{{- end }}

{{- /* Not empty if each replica trusts the ca.crt beside its own certificate. That file cannot hold both CAs during a change. */}}
{{- define "lockservice.trustsIssuer" -}}
{{ if and .Values.tls.certManager.issuer (not .Values.tls.secret) }}true{{ end }}
{{- end }}

{{- /* The voters and the observers each have a StatefulSet, Services and a label `app` with their name. */}}
{{- define "lockservice.groups" -}}
{{- $name := include "lockservice.name" . }}
{{- /* `helm upgrade --reuse-values` leaves out the default of a value that the installed chart lacks. */}}
{{- $observers := .Values.observers | default dict }}
{{- $internal := dict "type" "ClusterIP" "annotations" dict }}
- name: {{ quote $name }}
  value: replicas
  first: 1
  count: {{ int .Values.replicas }}
  service: {{ toJson .Values.service }}
  dnsServices:
    dns: {{ toJson .Values.dns.service }}
    {{- if (.Values.dns.fallback).enabled }}
    dns-fallback: {{ merge (deepCopy (.Values.dns.fallback.service | default dict)) $internal | toJson }}
    {{- end }}
  placement: {}
- name: {{ $name }}-observer
  value: observers.replicas
  observes: true
  first: 101
  count: {{ int $observers.replicas }}
  service: {{ $observers.service | default $internal | toJson }}
  dnsServices:
    dns: {{ $observers.dnsService | default $internal | toJson }}
  placement: {{ pick $observers "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" | toJson }}
{{- end }}

{{- /* What follows the name of a Service in its full host name. An upgrade with --reuse-values may lack `clusterDomain`. */}}
{{- define "lockservice.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain | default "cluster.local" }}
{{- end }}

{{- define "lockservice.members" -}}
{{- range $group := include "lockservice.groups" . | fromYamlArray }}
{{- range $id := untilStep (int .first) (int (add .first .count)) 1 }}
- id: {{ $id }}
  group: {{ quote $group.name }}
  pod: {{ $group.name }}-{{ $id }}
  host: {{ $group.name }}-{{ $id }}.{{ $group.name }}-replicas{{ if $.Values.fullNames }}.{{ include "lockservice.domain" $ }}{{ end }}
  {{- if $group.observes }}
  observer: true
  {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The ports of a replica, by their keys in cell.yaml. */}}
{{- define "lockservice.ports" -}}
http: 7301
bus: 7401
{{- if .Values.dns.enabled }}
dns: 7351
{{- end }}
{{- if .Values.zookeeper.enabled }}
zookeeper: 2281
{{- end }}
{{- if .Values.zookeeper.plainPrincipal }}
zookeeperPlain: 2181
{{- end }}
{{- end }}

{{- /* It has no `issuer`, which differs between clusters. It avoids discovery, which on EKS names an address that pods cannot reach. */}}
{{- define "lockservice.clusterIssuer" -}}
prefix: 'k8s:'
claim: sub
audience: {{ include "lockservice.name" . }}.{{ .Release.Namespace }}
keys: https://kubernetes.default.svc/openid/v1/jwks
authority: kubernetes-ca.pem
tokenFile: kubernetes.token
{{- end }}

{{- define "lockservice.cell.yaml" -}}
{{- $name := include "lockservice.name" . }}
{{- $replicas := list }}
{{- range include "lockservice.members" . | fromYamlArray }}
  {{- $address := set (pick . "id" "host" "observer") "listen" "0.0.0.0" }}
  {{- $replicas = append $replicas (merge $address (include "lockservice.ports" $ | fromYaml)) }}
{{- end }}
{{- $authority := include "lockservice.trustsIssuer" . | empty | ternary "authority.pem" "authority-{id}.pem" }}
{{- $tls := dict "http" true "authority" $authority "certificate" "replica-{id}.pem" "key" "replica-{id}.key" }}
{{- with .Values.tls.engine }}{{ $_ := set $tls "engine" . }}{{ end }}
{{- $cell := dict "cell" .Values.cell "replicas" $replicas "tls" $tls }}
{{- if .Values.tokens.secret }}
  {{- $_ := set $cell "security" (dict "tokens" "tokens.txt") }}
{{- end }}
{{- $config := deepCopy (.Values.config | default dict) }}
{{- if .Values.tokens.serviceAccounts }}
  {{- $issuers := ($config.security).jwt | default list }}
  {{- if kindIs "map" $issuers }}
    {{- $issuers = list (hasKey $issuers "claim" | ternary $issuers (set (deepCopy $issuers) "prefix" ($issuers.prefix | default ""))) }}
  {{- end }}
  {{- $issuers = append $issuers (include "lockservice.clusterIssuer" . | fromYaml) }}
  {{- $_ := set $config "security" (set ($config.security | default dict) "jwt" $issuers) }}
{{- end }}
{{- if and ($config.dns).zones (not ($config.dns).nameServers) }}
  {{- $server := printf "%s-dns.%s" $name (include "lockservice.domain" .) }}
  {{- $_ := set $cell "dns" (dict "nameServers" (list $server)) }}
{{- end }}
{{- with .Values.zookeeper.plainPrincipal }}
  {{- $_ := set $cell "zookeeper" (dict "plainPrincipal" .) }}
{{- end }}
{{- with .Values.checks.allowedNetworks }}
  {{- $_ := set $cell "checks" (dict "allowedNetworks" .) }}
{{- end }}
{{- if .Values.backup.claim }}
  {{- $_ := set $cell "backup" (dict "directory" "/backups" "everyMs" .Values.backup.everyMs "keep" .Values.backup.keep) }}
{{- end }}
{{- mergeOverwrite $config $cell | toYaml }}
{{- end }}

{{- /* What the pods of the replicas and of the update job have in common. */}}
{{- define "lockservice.pod" -}}
{{ pick .Values "nodeSelector" "tolerations" "priorityClassName" | merge (dict "securityContext" .Values.podSecurityContext) | toYaml }}
enableServiceLinks: false
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "lockservice.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
  readOnlyRootFilesystem: true
{{- end }}

{{- /* The part of a Service's spec that the values `service` and `dns.service` set. */}}
{{- define "lockservice.exposure" -}}
type: {{ .type }}
{{- with .clusterIP }}
clusterIP: {{ quote . }}
{{- end }}
{{- if eq .type "LoadBalancer" }}
loadBalancerSourceRanges: {{ toJson .loadBalancerSourceRanges }}
{{- end }}
{{- end }}
