# In packages/cli of the package or of a built clone: docker build --file deploy/Dockerfile --tag registry.example/ovnha:0.7.0 .
# Open vSwitch is not needed. The image writes only to /tmp and /var/lib/ovnha, so it runs with --read-only.

# kubectl supports an API server that is one minor version older or newer.
ARG KUBECTL_VERSION=v1.34.1
FROM registry.k8s.io/kubectl:${KUBECTL_VERSION} AS kubectl

FROM docker.io/library/node:26-bookworm-slim
# Shared ssh connections run in the background; tini collects their processes when they end.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends openssh-client tini \
    && rm -rf /var/lib/apt/lists/*
COPY --from=kubectl /bin/kubectl /usr/local/bin/kubectl
COPY dist/ovnha.mjs deploy/refill-cni.sh /usr/local/lib/
RUN chmod 755 /usr/local/lib/ovnha.mjs /usr/local/lib/refill-cni.sh \
    && ln -s ../lib/ovnha.mjs /usr/local/bin/ovnha \
    && install -d -o node -g node /var/lib/ovnha
ENV XDG_STATE_HOME=/var/lib/ovnha KUBECACHEDIR=/tmp/kube
# The user "node". Kubernetes needs a number to enforce runAsNonRoot.
USER 1000:1000
EXPOSE 9476
ENTRYPOINT ["tini", "--", "ovnha"]
CMD ["--help"]
