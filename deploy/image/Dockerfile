# `npm run pack -- --image` prepares the build context. The build needs no base image, network or shell.
FROM scratch
COPY root/ /
# A new volume inherits this directory's owner and mode, so that any non-root user can write to it.
COPY --chown=65532:0 volumes/ /
ENV PATH=/usr/local/bin \
    QUORATE_DATA_DIR=/data \
    QUORATE_LISTEN_URL=http://0.0.0.0:4270 \
    QUORATE_LISTEN_HTTP_URL=http://0.0.0.0:4280
USER 65532
WORKDIR /data
VOLUME /data
EXPOSE 4270 4280
STOPSIGNAL SIGTERM
# Checks liveness, not quorum, because some platforms kill unhealthy containers.
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s CMD ["quorate-pod", "live"]
ENTRYPOINT ["quorate"]
CMD ["start"]
