# Generated from deploy/src: pnpm --filter @quorate/deploy run generate
apiVersion: v1
kind: Service
metadata:
  name: quorate-etcd
  labels:
    app.kubernetes.io/name: quorate-etcd
spec:
  selector:
    app.kubernetes.io/name: quorate-etcd
  ports:
    - name: client
      port: 2379
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate-etcd
  labels:
    app.kubernetes.io/name: quorate-etcd
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate-etcd
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: quorate-etcd
  labels:
    app.kubernetes.io/name: quorate-etcd
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate-etcd
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate-etcd
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "2381"
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: quorate-etcd
      containers:
        - name: quorate-etcd
          image: quorate
          command:
            - quorate-etcd
          args:
            - --endpoints=http://quorate:4270
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_IP):2379
            - --leave-on-stop
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --quota-backend-bytes=268435456
            - --insecure
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          ports:
            - name: client
              containerPort: 2379
            - name: metrics
              containerPort: 2381
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 250m
              memory: 1536Mi
            limits:
              memory: 1536Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
