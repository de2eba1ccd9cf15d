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
      labels: *labels
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      # On shutdown the broker transfers its partition leaderships, which takes up to five seconds.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # Otherwise every start would change the owner of every file.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: *labels
      containers:
        - name: broker
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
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
              # An -Xmx in DURE_JVM_OPTS overrides this.
              [ -n "${KAFKA_HEAP_OPTS:-}" ] || export DURE_JVM_OPTS="-XX:MaxRAMPercentage={{ .Values.heapPercent | default 40 }} ${DURE_JVM_OPTS:-}"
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
              exec /opt/dure/bin/entrypoint start "$@"
            - broker
          args:
            {{- range $key, $value := .Values.settings }}
            - -c
            - {{ printf "%s=%s" $key (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
            {{- else }} []
            {{- end }}
          env:
            - name: MEMBERS
              value: "
                {{- range $i := until $founders }}
                {{- if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.{{ $domain }}:9092
                {{- end }}"
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: kafka
              containerPort: 9092
            - name: console
              containerPort: 9080
          readinessProbe:
            httpGet:
              path: /health/ready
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
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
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
      volumes:
        {{- if .Values.secure }}
        - name: security
          secret:
            secretName: {{ .Release.Name }}-security
        {{- end }}
        - name: tmp
          emptyDir: {}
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
