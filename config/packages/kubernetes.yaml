# A cell of three replicas: the pods lockservice-1 to lockservice-3. docs/running/install.md shows how to start it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: lockservice
data:
  cell.yaml: |
    cell: local
    replicas:
      - {id: 1, host: lockservice-1.lockservice-replicas, listen: 0.0.0.0, bus: 7401, http: 7301}
      - {id: 2, host: lockservice-2.lockservice-replicas, listen: 0.0.0.0, bus: 7401, http: 7301}
      - {id: 3, host: lockservice-3.lockservice-replicas, listen: 0.0.0.0, bus: 7401, http: 7301}
    tls: {http: true, authority: authority.pem, certificate: 'replica-{id}.pem', key: 'replica-{id}.key'}
---
# For clients: any replica answers any request.
apiVersion: v1
kind: Service
metadata:
  name: lockservice
spec:
  selector: {app: lockservice}
  ports:
    - {name: http, port: 7301}
---
# Gives each replica its host name, even before it is ready: the cell needs a majority to become ready.
apiVersion: v1
kind: Service
metadata:
  name: lockservice-replicas
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: lockservice}
  ports:
    - {name: http, port: 7301}
    - {name: bus, port: 7401}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lockservice
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: lockservice}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockservice
spec:
  serviceName: lockservice-replicas
  replicas: 3
  # The number of a pod is the id of its replica, and ids start at 1.
  ordinals: {start: 1}
  # A new cell becomes ready only once all its replicas run.
  podManagementPolicy: Parallel
  # A rolling update would stop a second pod while one is down, for it ignores the disruption budget. docs/running/install.md shows how to
  # update. The null removes what Kubernetes has added to a cell that had rolling updates.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  selector:
    matchLabels: {app: lockservice}
  template:
    metadata:
      labels: {app: lockservice}
    spec:
      # Two replicas on one machine would fail together.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: lockservice}
      securityContext:
        runAsNonRoot: true
        runAsUser: 730
        runAsGroup: 730
        fsGroup: 730
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # A replica that gets TERM hands over its leadership and ends within five seconds.
      terminationGracePeriodSeconds: 15
      containers:
        - name: replica
          image: lockservice
          command: [sh, -c]
          args:
            - exec lockservice-server --config /etc/lockservice/cell.yaml --replica "${POD##*-}" --data /var/lib/lockservice/data
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: JDK_JAVA_OPTIONS, value: -Xmx512m}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          ports:
            - {name: http, containerPort: 7301}
            - {name: bus, containerPort: 7401}
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockservice}
            - {name: configuration, mountPath: /etc/lockservice}
      volumes:
        - name: configuration
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: lockservice}
              - secret: {name: lockservice-certs}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
