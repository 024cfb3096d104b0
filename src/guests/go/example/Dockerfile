ARG ASSAY_TOOLS
FROM $ASSAY_TOOLS
COPY server /usr/local/bin/server
