# SPDX-License-Identifier: Apache-2.0
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: { app: {{ .Release.Name }} }
spec:
  serviceName: {{ .Release.Name }}
  replicas: {{ .Values.nodes }}
  # A cluster forms only once all run.
  podManagementPolicy: Parallel
  # Kubernetes would begin an update with the last pod, also while another one is down: then no majority is left.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: {{ .Release.Name }} }
  template:
    metadata:
      labels: { app: {{ .Release.Name }} }
    spec:
      terminationGracePeriodSeconds: 120
      # Else a Service called trijet-broker would set TRIJET_BROKER_PORT, which is a setting of the node.
      enableServiceLinks: false
      securityContext: { runAsUser: 10911, runAsGroup: 10911, fsGroup: 10911, runAsNonRoot: true }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: {{ .Release.Name }} }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: {{ .Release.Name }} }
      initContainers:
        # The secret has to belong to the node's user alone.
        - name: secret
          image: {{ .Values.image }}
          command: ["bash", "-c", "umask 077; printf '%s\\n' \"$(</secret/secret)\" > /run/trijet/secret"]
          volumeMounts:
            - { name: secret, mountPath: /secret, readOnly: true }
            - { name: run, mountPath: /run/trijet }
      containers:
        - name: trijet
          image: {{ .Values.image }}
          env:
            - name: TRIJET_NODE
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            # For a node that joins the cluster later: where the others find it.
            - name: TRIJET_MEMBER_ADDRESS
              value: $(TRIJET_NODE).{{ .Release.Name }}:10912
            # What clients are told. The pod's name would do, but DNS may not know it yet, or have the address before.
            - name: TRIJET_BROKER_HOST
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            # Kubernetes copies this label from the machine since 1.35; before that it is empty.
            - name: TRIJET_ZONE
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
          ports:
            - { name: namesrv, containerPort: 9876 }
            - { name: broker, containerPort: 10911 }
            - { name: grpc, containerPort: 8081 }
            - { name: members, containerPort: 10912 }
            - { name: http, containerPort: 8071 }
          # Ready: in sync, and every broker name has a leader.
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            initialDelaySeconds: 60
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop:
              exec: { command: ["bash", "-c", "trijet node drain \"$TRIJET_NODE\""] }
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/trijet }
            - { name: config, mountPath: /etc/trijet }
            - { name: run, mountPath: /run/trijet }
      volumes:
        - name: config
          configMap: { name: {{ .Release.Name }} }
        - name: secret
          secret: { secretName: {{ .Values.secretName | default .Release.Name }} }
        - name: run
          emptyDir: { medium: Memory }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
