FROM scratch
COPY root /
HEALTHCHECK CMD ["/bin/bash", "-c", "[ -e /marks/healthy ]"]
