# Each service uses some abilities of Compose, and check.bash fails unless they have had their effect.
x-server: &server
  image: ${BASE}
  command: [perl, /serve.pl]
  volumes: ["./serve.pl:/serve.pl:ro", "marks:/marks"]

services:
  db1:
    <<: *server
    command: [sh, -c, "sleep 1; exec perl /serve.pl 10.${NET}.7.11"]
    networks: { default: { ipv4_address: "10.${NET}.7.11" } }
  db2:
    <<: *server
    restart: on-failure
    command: [bash, -c, "read -r < /dev/tcp/db1/7000 && exec perl /serve.pl"]
  db3:
    <<: *server
    user: nobody
    post_start:
      - { command: [sh, -c, "touch /etc/hooked $$MARK"], user: root, working_dir: /marks, environment: [MARK=hook] }
  gateway:
    <<: *server
    networks: { default: { ipv4_address: "10.${NET}.6.1" } }
    # The first check hangs.
    healthcheck: { test: "[ -e /tmp/tried ] || { touch /tmp/tried; sleep 8; touch /marks/overrun; }", timeout: 2s }
  # A job, which nothing shows to be one.
  buckets:
    <<: *server
    expose: [7000]
    command: [sh, -c, "echo once >> /marks/buckets"]
  metrics:
    <<: *server
    command: ["false"]
    healthcheck: { test: [CMD, "false"] }
  setup:
    image: compose-parts
    build: image
    volumes: ["marks:/marks"]
    restart: on-failure
    command:
      [
        bash,
        -c,
        "$$ANTITHESIS_STOP_FAULTS 0; [ -e /marks/tried ] || { : > /marks/tried; exit 1; }; sleep 4; : > /marks/healthy; sleep 999",
      ]
  workload:
    image: compose-parts
    environment: [NET]
    command: [bash, /check.bash]
    volumes: ["./check.bash:/check.bash:ro", "marks:/marks"]
    depends_on:
      setup: { condition: service_healthy }
      gateway: { condition: service_healthy }
      metrics: { condition: service_healthy, required: false }

volumes: { marks: {} }
