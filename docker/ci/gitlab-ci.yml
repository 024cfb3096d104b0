# Copy into .gitlab-ci.yml, and add a schedule. Replace NAME by your system, and BUILD by the command that builds it.
# Assay must be a dependency of your project: `npx --no` never fetches a package of that name from the registry.
# The cache keeps the bugs. To accept one, commit bugs/ITS-NAME/reason.txt. Several runners need a distributed cache.
#
# The simulator needs user namespaces, a /proc of its own and ptrace. A job cannot ask for these, so give the tag `assay` to a
# runner whose config.toml has:
#   [runners.docker]
#     privileged = true
# `security_opt = ["seccomp=unconfined", "apparmor=unconfined"]` alone leaves /proc masked. On GitLab.com, remove the tag.
.assay:
  image: node:24
  tags: [assay]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web"
  cache:
    key: assay-bugs
    paths: [bugs/*.json, bugs/*/*.json]
    policy: pull
  before_script:
    - npm ci
    - BUILD

hunt:
  extends: .assay
  parallel: 4
  script:
    # A part's verdict does not fail it: `assay merge` gives the one that counts.
    - npx --no assay hunt NAME --backend sim --bugs bugs --budget 30m --seed "$CI_PIPELINE_IID" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --results "part-$CI_NODE_INDEX" || [ $? -le 2 ]
  artifacts:
    when: always
    paths: [part-*/]

verdict:
  extends: .assay
  stage: .post
  when: always
  resource_group: assay-bugs
  cache:
    policy: pull-push
    when: always
  script:
    - npx --no assay merge part-* --bugs bugs || verdict=$?
    - npx --no assay serve --static
    - npx --no assay replay bugs --pack results/archives --results replays || true
    - exit "${verdict:-0}"
  artifacts:
    when: always
    paths: [results/]
    reports:
      junit: results/*-hunt-*/junit.xml
