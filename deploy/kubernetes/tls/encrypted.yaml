# Generated from deploy/src: pnpm --filter @quorate/deploy run generate
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  template:
    metadata:
      annotations:
        prometheus.io/scheme: https
    spec:
      containers:
        - name: quorate
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: QUORATE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: QUORATE_INSECURE
              value: "false"
            - name: QUORATE_LISTEN_URL
              value: https://0.0.0.0:4270
            - name: QUORATE_LISTEN_HTTP_URL
              value: https://0.0.0.0:4280
            - name: QUORATE_ADVERTISE_URL
              value: https://$(QUORATE_NAME).quorate-peers.$(NAMESPACE).svc:4270
            - name: QUORATE_CERT_FILE
              value: /certificates/tls.crt
            - name: QUORATE_KEY_FILE
              value: /certificates/tls.key
            - name: QUORATE_TRUSTED_CA_FILE
              value: /certificates/ca.crt
            - name: QUORATE_CACERT
              value: /certificates/ca.crt
            - name: QUORATE_CERT
              value: /certificates/tls.crt
            - name: QUORATE_KEY
              value: /certificates/tls.key
          startupProbe:
            httpGet:
              port: http
              scheme: HTTPS
          readinessProbe:
            httpGet:
              port: http
              scheme: HTTPS
          livenessProbe:
            httpGet:
              port: http
              scheme: HTTPS
          volumeMounts:
            - name: certificates
              mountPath: /certificates
              readOnly: true
      volumes:
        - name: certificates
          secret:
            secretName: quorate-tls
            defaultMode: 288
