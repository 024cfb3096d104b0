# Three services that differ in host names, ports and images. Only `alpha` keeps the registers.
x-node: &node
  build: { context: image, dockerfile: files/Containerfile, args: [BASE] }
  working_dir: /srv
  user: "4321"
  command: node server.mjs
  env_file: server.env
  healthcheck: { test: 'test -f /registers/started && test "$$(id -u)" = 4321' }
  volumes: ["./server.mjs:/srv/server.mjs:ro", /registers]

services:
  alpha: { <<: *node, hostname: primary, environment: [PORT=8001], ports: ["18001:8001"] }
  beta: { <<: *node, environment: { PORT: 8002 }, expose: [8002] }
  gamma:
    extends: beta
    build: { target: other }
    environment: { GREETING: other }
