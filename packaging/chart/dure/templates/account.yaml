{{- $values := include "dure.values" . | fromYaml }}
{{- if $values.createsAccount }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $values.account }}
  labels:
    {{- include "dure.labels" . | nindent 4 }}
  {{- with $values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- /* The permissions of the init container. The name of a ClusterRole must be unique across namespaces. */}}
{{- $roles := list }}
{{- if $values.racks.enabled }}
{{- $roles = append $roles (dict "kind" "ClusterRole" "name" (printf "dure:%s:%s" .Release.Namespace .Release.Name) "resource" "nodes") }}
{{- end }}
{{- if $values.readsServices }}
{{- $roles = append $roles (dict "kind" "Role" "name" .Release.Name "resource" "services") }}
{{- end }}
{{- range $roles }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}
metadata:
  name: {{ .name }}
  labels:
    {{- include "dure.labels" $ | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [{{ .resource }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}Binding
metadata:
  name: {{ .name }}
  labels:
    {{- include "dure.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ .kind }}
  name: {{ .name }}
subjects:
  - kind: ServiceAccount
    name: {{ $values.account }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
