{{- define "dure.labels" -}}
app.kubernetes.io/name: dure
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- /* The values, with the conclusions that several templates need. */}}
{{- define "dure.values" -}}
{{- $values := deepCopy .Values }}
{{- $external := $values.externalAccess }}
{{- $readsServices := and $external.enabled (eq $external.type "LoadBalancer") (not $external.host) }}
{{- $readsApi := or $values.racks.enabled $readsServices }}
{{- $createsAccount := or $values.serviceAccount.create (and $readsApi (not $values.serviceAccount.name)) }}
{{- $_ := set $values "readsServices" $readsServices }}
{{- $_ = set $values "readsApi" $readsApi }}
{{- $_ = set $values "createsAccount" $createsAccount }}
{{- $_ = set $values "account" (or $values.serviceAccount.name (and $createsAccount .Release.Name)) }}
{{- toYaml $values }}
{{- end }}

{{- /*
The settings as text. Those in "secret" are the lines of a properties file, because other users of a node can read a
command line, and so can everyone who may read pods. A JSON string has the escapes of such a file.
*/}}
{{- define "dure.settings" -}}
{{- $secretNames := `(?i)password|secret|credential|jaas\.config|token$|\.key$|^create\.users$|^schema\.registry\.` }}
{{- $plain := list }}
{{- $secret := "" }}
{{- range $key, $value := .Values.settings }}
{{- $text := kindIs "string" $value | ternary $value (toJson $value) }}
{{- if or (regexMatch $secretNames $key) (regexMatch "://[^/]*@" $text) }}
{{- $secret = printf "%s%s=%s\n" $secret $key (toJson $text | trimPrefix "\"" | trimSuffix "\"") }}
{{- else }}
{{- $plain = append $plain (printf "%s=%s" $key $text) }}
{{- end }}
{{- end }}
{{- dict "plain" $plain "secret" $secret | toJson }}
{{- end }}

{{- define "dure.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{- /* Both security contexts satisfy the restricted pod security standard, unless the values override them. */}}
{{- define "dure.podSecurityContext" -}}
{{- /* Without OnRootMismatch, every start would change the owner of every file. */}}
{{- $context := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if not .Values.platformAssignsUser }}
{{- $context = merge $context (dict "runAsUser" 1000 "runAsGroup" 1000 "fsGroup" 1000) }}
{{- end }}
{{- mergeOverwrite $context (.Values.podSecurityContext | default dict) | toYaml }}
{{- end }}

{{- define "dure.containerSecurityContext" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
{{- mergeOverwrite $context (.Values.containerSecurityContext | default dict) | toYaml }}
{{- end }}

{{- define "dure.consoleUrl" -}}
{{- $ingress := (include "dure.values" . | fromYaml).ingress }}
{{- printf "%s://%s%s/" (empty $ingress.tlsSecret | and (not $ingress.https) | ternary "http" "https") $ingress.host (trimSuffix "/" $ingress.path) }}
{{- end }}
