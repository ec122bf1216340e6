{{- $name := include "lockservice.name" . }}
{{- $pods := list }}
{{- $sets := list }}
{{- range include "lockservice.members" . | fromYamlArray }}
  {{- $pods = append $pods .pod }}
  {{- $sets = append $sets .group | uniq }}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-update
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lockservice.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-update
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lockservice.labels" . | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: {{ toJson $sets }}, verbs: [get]}
  - {apiGroups: [""], resources: [pods], resourceNames: {{ toJson $pods }}, verbs: [get, delete]}
  - {apiGroups: [""], resources: [pods/eviction], resourceNames: {{ toJson $pods }}, verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-update
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lockservice.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-update}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-update, namespace: {{ quote .Release.Namespace }}}
{{- if not .Values.maintenance }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-update
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lockservice.labels" . | nindent 4 }}
  annotations:
    # An installation can adopt running pods too.
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # Argo CD runs the job with the other objects. It would begin Helm's hook, or a later wave, only once all pods are ready, and
    # only this job replaces a broken pod.
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
spec:
  # A second attempt would replace all pods that are not ready by then.
  backoffLimit: 0
  activeDeadlineSeconds: 3600
  template:
    metadata:
      # The sidecar of a service mesh would keep the job from ending.
      labels: {{ set (include "lockservice.podLabels" . | fromYaml) "sidecar.istio.io/inject" "false" | toJson }}
      annotations: {linkerd.io/inject: disabled}
    spec:
      {{- include "lockservice.pod" . | nindent 6 }}
      {{- /* A rule that keeps pods apart could leave no node for the job. */}}
      {{- with (.Values.affinity).nodeAffinity }}
      affinity: {nodeAffinity: {{ toJson . }}}
      {{- end }}
      serviceAccountName: {{ $name }}-update
      restartPolicy: Never
      containers:
        - name: update
          {{- include "lockservice.container" . | nindent 10 }}
          command: [sh, -c]
          args:
            - |
              {{- .Files.Get "files/update.sh" | nindent 14 }}
          env:
            - {name: SETS, value: {{ join " " $sets | quote }}}
            - {name: PORT, value: {{ (include "lockservice.ports" . | fromYaml).http | quote }}}
            - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {cpu: 500m, memory: 64Mi}
{{- end }}
