# SPDX-License-Identifier: Apache-2.0
# A cluster of three nodes. First: kubectl create secret generic trijet --from-literal=secret=$(openssl rand -hex 32)
# Applications use trijet-0.trijet:9876;trijet-1.trijet:9876;trijet-2.trijet:9876, those of version 5 (gRPC) the same
# hosts with port 8081 in Java. Other languages take one name (docs/clients.md), such as trijet:8081.
# After a change: docs/deploy.md, "Kubernetes", replaces one pod after the other.
apiVersion: v1
kind: Service
metadata:
  name: trijet
  labels: { app: trijet }
spec:
  clusterIP: None
  # Members find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: trijet }
  ports:
    - { name: namesrv, port: 9876 }
    - { name: broker, port: 10911 }
    - { name: grpc, port: 8081 }
    - { name: members, port: 10912 }
    - { name: http, port: 8071 }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: trijet
  labels: { app: trijet }
data:
  trijet.conf: |
    broker-listen = 0.0.0.0:10911
    grpc-listen = 0.0.0.0:8081
    http-listen = 0.0.0.0:8071
    join = auto
    members = trijet-0@trijet-0.trijet:10912,trijet-1@trijet-1.trijet:10912,trijet-2@trijet-2.trijet:10912
    mode = raft
    namesrv-listen = 0.0.0.0:9876
    secret-file = /run/trijet/secret
---
# Two of three must run: whoever empties a machine waits for the third. It does not hold for updates (see updateStrategy).
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: trijet
  labels: { app: trijet }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: trijet }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: trijet
  labels: { app: trijet }
spec:
  serviceName: trijet
  # Change it here, never with 'kubectl scale': the next apply would delete all additional pods at once.
  replicas: 3
  # A cluster forms only once all run.
  podManagementPolicy: Parallel
  # Kubernetes would begin an update with the last pod, also while another one is down: then no majority is left.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: trijet }
  template:
    metadata:
      labels: { app: trijet }
    spec:
      terminationGracePeriodSeconds: 120
      # Else a Service called trijet-broker would set TRIJET_BROKER_PORT, which is a setting of the node.
      enableServiceLinks: false
      securityContext:
        runAsUser: 10911
        runAsGroup: 10911
        runAsNonRoot: true
        fsGroup: 10911
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: trijet }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: trijet }
      initContainers:
        # Copies secrets, which only the node's user may read, and the configuration, which must not change under a pod
        # that still has the previous image and volumes.
        - name: secret
          image: trijet:0.4.0
          command:
            - bash
            - -ec
            - umask 077; for file in /mnt/files/*; do text=$(<"$file"); printf '%s\n' "$text" >"/run/trijet/${file##*/}"; done
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          resources:
            requests: { cpu: "1", memory: 2Gi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: files, mountPath: /mnt/files, readOnly: true }
            - { name: run, mountPath: /run/trijet }
      containers:
        - name: trijet
          image: trijet:0.4.0
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          env:
            - name: TRIJET_NODE
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            # For a node that joins the cluster later: where the others find it.
            - name: TRIJET_MEMBER_ADDRESS
              value: $(TRIJET_NODE).trijet:10912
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
          # Ready: accepts clients, and has caught up since it started. A broker name without a leader does not count, or
          # all pods would leave their Services at once. Older images ignore the parameter.
          readinessProbe:
            httpGet: { path: /health/ready;exclude=leaderless, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            initialDelaySeconds: 60
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop:
              exec: { command: ["bash", "-c", "trijet node drain \"$TRIJET_NODE\""] }
          resources:
            requests: { cpu: "1", memory: 2Gi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: data, mountPath: /var/lib/trijet }
            - { name: run, mountPath: /etc/trijet, readOnly: true }
            - { name: run, mountPath: /run/trijet }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: files
          projected:
            sources:
              - configMap: { name: trijet }
              - secret: { name: trijet, items: [{ key: secret, path: secret }] }
        - name: run
          emptyDir: { medium: Memory }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
