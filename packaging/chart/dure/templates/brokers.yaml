{{- $values := include "dure.values" . | fromYaml }}
{{- $external := $values.externalAccess }}
{{- $settings := include "dure.settings" . | fromJson }}
{{- $domain := printf "%s.svc" .Release.Namespace }}
{{- $founders := int .Values.founders }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $before := dig "metadata" "annotations" "dure/founders" (toString $founders) . }}
{{- if ne $before (toString $founders) }}
{{- fail (printf "founders was %s at installation and cannot be changed; set founders=%s" $before $before) }}
{{- end }}
{{- else }}
{{- if lt (int .Values.replicas) $founders }}
{{- fail (printf "founders=%d is greater than replicas=%d; also set founders=%d" $founders (int .Values.replicas) (int .Values.replicas)) }}
{{- end }}
{{- end }}
{{- $scheme := eq (toString .Values.secure) "true" | ternary "HTTPS" "HTTP" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: &labels
    app.kubernetes.io/name: dure
    app.kubernetes.io/instance: {{ .Release.Name }}
  annotations:
    dure/founders: {{ $founders | quote }}
spec:
  serviceName: {{ .Release.Name }}
  replicas: {{ .Values.replicas }}
  # Brokers need a quorum to become ready, so they start in parallel. Updates replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels:
        {{- merge (include "dure.labels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      {{- /* kubectl would otherwise print a notice of the init container with every command. */}}
      {{- $annotations := dict "kubectl.kubernetes.io/default-container" "broker" }}
      {{- if $values.metrics.annotations }}
      {{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9080" "prometheus.io/path" "/metrics" "prometheus.io/scheme" (lower $scheme)) }}
      {{- end }}
      {{- /* The brokers read their settings only at startup, so a change must replace the pods. */}}
      {{- with $settings.secret }}
      {{- $_ := set $annotations "dure/settings-checksum" (sha256sum .) }}
      {{- end }}
      annotations:
        {{- mergeOverwrite $annotations (.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      enableServiceLinks: false
      {{- with $values.account }}
      serviceAccountName: {{ . }}
      {{- end }}
      automountServiceAccountToken: {{ $values.serviceAccount.automountToken | default false }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ if kindIs "string" . }}{{ . }}{{ else }}{{ .name }}{{ end }}
        {{- end }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # On shutdown the broker transfers its partition leaderships, which takes up to five seconds.
      terminationGracePeriodSeconds: 60
      securityContext:
        {{- include "dure.podSecurityContext" . | nindent 8 }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: *labels
        {{- end }}
      {{- if $values.racks.enabled }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: {{ $values.racks.nodeLabel }}
          whenUnsatisfiable: {{ $values.racks.whenUnsatisfiable }}
          labelSelector:
            matchLabels: *labels
      {{- end }}
      {{- if $values.readsApi }}
      initContainers:
        # Only this container receives the token of the service account.
        - name: discover
          {{- include "dure.image" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              {{- if $values.racks.enabled }}
              dure kubernetes node-label "$NODE_NAME" {{ squote $values.racks.nodeLabel }} > /tmp/rack
              {{- end }}
              {{- if $values.readsServices }}
              dure kubernetes load-balancer {{ .Release.Namespace }} "$HOSTNAME-external" > /tmp/external-host
              {{- end }}
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "dure.containerSecurityContext" . | nindent 12 }}
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: api-access
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
      {{- end }}
      containers:
        - name: broker
          {{- include "dure.image" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              ordinal="${HOSTNAME##*-}"
              export DURE_NODE_ID="$((ordinal + 1))" DURE_ADVERTISED_LISTENERS="$HOSTNAME.{{ $domain }}:9092"
              if [ "$ordinal" -lt {{ $founders }} ]; then
                export DURE_CLUSTER="$MEMBERS"
              else
                export DURE_JOIN="$MEMBERS"
              fi
              {{- if $values.racks.enabled }}
              export DURE_BROKER_RACK="$(cat /tmp/rack)"
              {{- end }}
              {{- if $external.enabled }}
              {{- $protocol := empty .Values.secure | ternary "PLAINTEXT" "SASL_SSL" }}
              {{- if $external.host }}
              host="{{ replace "{ordinal}" "${ordinal}" $external.host }}"
              {{- else if $values.readsServices }}
              host="$(cat /tmp/external-host)"
              {{- else }}
              host="$NODE_ADDRESS"
              {{- end }}
              case "$host" in *:*) host="[$host]" ;; esac
              port={{ if eq $external.type "NodePort" }}"$(({{ $external.firstNodePort }} + ordinal))"{{ else }}{{ $external.port }}{{ end }}
              # The first listener keeps its name, so that external access can be enabled in a running cluster.
              export DURE_LISTENERS={{ $protocol }}://0.0.0.0:9092,EXTERNAL://0.0.0.0:9094
              export DURE_ADVERTISED_LISTENERS="{{ $protocol }}://$DURE_ADVERTISED_LISTENERS,EXTERNAL://$host:$port"
              export DURE_LISTENER_SECURITY_PROTOCOL_MAP=EXTERNAL:{{ $protocol }}
              {{- end }}
              # Without a limit, the heap and the tail cache would be shares of the node's memory.
              [ -z "${MEMORY_REQUEST:-}" ] || set -- --default "log.tail.cache.bytes=$((MEMORY_REQUEST / 8 < 1 << 36 ? MEMORY_REQUEST / 8 : 1 << 36))" "$@"
              # An -Xmx in DURE_JVM_OPTS overrides this.
              [ -n "${KAFKA_HEAP_OPTS:-}" ] || export DURE_JVM_OPTS="${MEMORY_REQUEST:+-XX:MaxRAM=$MEMORY_REQUEST }-XX:MaxRAMPercentage={{ .Values.heapPercent | default 40 }} ${DURE_JVM_OPTS:-}"
              {{- if .Values.secure }}
              export DURE_SECURE_HOSTS="{{ .Release.Name }},{{ .Release.Name }}.{{ .Release.Namespace }},{{ .Release.Name }}.{{ $domain }}"
              # A broker with a CA in its data directory always runs in secure mode.
              authority=/var/lib/dure/data/security
              if [ ! -e "$authority/ca.key" ]; then (
                umask 077
                mkdir -p "$authority"
                [ "$ordinal" != 0 ] || cat /etc/dure-security/admin.password > "$authority/admin.password"
                cat /etc/dure-security/ca.pem > "$authority/ca.pem"
                cat /etc/dure-security/ca.key > "$authority/ca.key"
              ) fi
              {{- end }}
              # Without this default, a further volume at one of Kafka's paths would become the data directory.
              exec /opt/dure/bin/entrypoint start --default log.dirs=/var/lib/dure/data "$@"
            - broker
          args:
            {{- if not (or $settings.secret $settings.plain) }} []{{ end }}
            {{- if $settings.secret }}
            - --config
            - /etc/dure-settings/dure.properties
            {{- end }}
            {{- range $settings.plain }}
            - -c
            - {{ quote . }}
            {{- end }}
          env:
            - name: MEMBERS
              value: "
                {{- range $i := until $founders }}
                {{- if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.{{ $domain }}:9092
                {{- end }}"
            {{- if and ((.Values.resources).requests).memory (not ((.Values.resources).limits).memory) }}
            - name: MEMORY_REQUEST
              valueFrom: {resourceFieldRef: {resource: requests.memory, divisor: "1"}}
            {{- end }}
            {{- if $external.enabled }}
            - name: NODE_ADDRESS
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            {{- end }}
            {{- if $values.ingress.enabled }}
            - name: DURE_CONSOLE_PUBLIC_URLS
              value: {{ include "dure.consoleUrl" . | quote }}
            {{- end }}
            {{- if (.Values.registry).enabled }}
            - name: DURE_REGISTRY
              value: ":8081"
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - name: kafka
              containerPort: 9092
            - name: console
              containerPort: 9080
            {{- if (.Values.registry).enabled }}
            - name: registry
              containerPort: 8081
            {{- end }}
            {{- if $external.enabled }}
            - name: external
              containerPort: 9094
            {{- end }}
          # An update or a drain stops the next broker when this one is ready, so it must have caught up.
          readinessProbe:
            httpGet:
              path: /health/synced
              port: console
              scheme: {{ $scheme }}
            periodSeconds: 3
          livenessProbe:
            httpGet:
              path: /health/live
              port: console
              scheme: {{ $scheme }}
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "dure.containerSecurityContext" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/dure
            - name: tmp
              mountPath: /tmp
            {{- if .Values.secure }}
            - name: security
              mountPath: /etc/dure-security
              readOnly: true
            {{- end }}
            {{- if $settings.secret }}
            - name: secret-settings
              mountPath: /etc/dure-settings
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- if .Values.secure }}
        - name: security
          secret:
            secretName: {{ .Release.Name }}-security
        {{- end }}
        {{- if $settings.secret }}
        - name: secret-settings
          secret:
            secretName: {{ .Release.Name }}-settings
        {{- end }}
        - name: tmp
          emptyDir: {}
        {{- if $values.readsApi }}
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.class }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
