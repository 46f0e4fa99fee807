# Generated from deploy/src: pnpm --filter @quorate/deploy run generate
apiVersion: v1
kind: ServiceAccount
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
rules:
  - apiGroups:
      - apps
    resources:
      - statefulsets
    resourceNames:
      - quorate
    verbs:
      - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: quorate
subjects:
  - kind: ServiceAccount
    name: quorate
---
apiVersion: v1
kind: Service
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  selector:
    app.kubernetes.io/name: quorate
  ports:
    - name: grpc
      port: 4270
      targetPort: grpc
    - name: http
      port: 4280
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: quorate-peers
  labels:
    app.kubernetes.io/name: quorate
spec:
  selector:
    app.kubernetes.io/name: quorate
  ports:
    - name: grpc
      port: 4270
      targetPort: grpc
    - name: http
      port: 4280
      targetPort: http
  clusterIP: None
  publishNotReadyAddresses: true
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  replicas: 3
  serviceName: quorate-peers
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "4280"
    spec:
      serviceAccountName: quorate
      enableServiceLinks: false
      terminationGracePeriodSeconds: 86400
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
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
                  matchLabels:
                    app.kubernetes.io/name: quorate
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: quorate
      containers:
        - name: quorate
          image: quorate
          command:
            - quorate-pod
            - start
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: QUORATE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: QUORATE_ADVERTISE_URL
              value: http://$(QUORATE_NAME).quorate-peers.$(NAMESPACE).svc:4270
            - name: QUORATE_DATA_DIR
              value: /data/store
            - name: QUORATE_ALLOWED_HOSTS
              value: quorate,quorate.$(NAMESPACE),quorate.$(NAMESPACE).svc,quorate.$(NAMESPACE).svc.cluster.local
            - name: QUORATE_INSECURE
              value: "true"
          ports:
            - name: grpc
              containerPort: 4270
            - name: http
              containerPort: 4280
          startupProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 2147483647
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          lifecycle:
            preStop:
              exec:
                command:
                  - quorate-pod
                  - leave
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /data
            - name: admin
              mountPath: /admin
              readOnly: true
      volumes:
        - name: admin
          secret:
            secretName: quorate-admin
            optional: true
            defaultMode: 288
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 8Gi
