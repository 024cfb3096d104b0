# Copy into .gitlab-ci.yml, and add a schedule. Replace NAME by your system, and BUILD by the command that builds it.
# BUILD must work on a clean checkout. Join several commands with &&, and add no comment after them.
# Assay must be a dependency of your project: `npx --no` never fetches a package of that name from the registry.
# `--allow-git=all` lets npm 12 install it from a git URL. npm 11.11 and 11.12 fail with the narrower `root`.
# The cache keeps the bugs. To accept one, commit bugs/ITS-NAME/reason.txt. Several runners need a distributed cache.
#
# The simulator needs user namespaces, a /proc of its own and ptrace. A job cannot ask for these, so give the tag `assay` to a
# runner whose config.toml has:
#   [runners.docker]
#     privileged = true
# `security_opt = ["seccomp=unconfined", "apparmor=unconfined"]` alone leaves /proc masked. On GitLab.com, remove the tag.

# One pipeline for a merge request, with your own jobs and Assay's. Without this, Assay's jobs would start a second one, and only
# that would decide on the merge. If you have a `workflow`, keep it, and let it allow merge requests and schedules.
# A job of yours that has `only` or `rules` must allow merge requests too.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
      when: never
    - when: always

.assay:
  image: node:24
  tags: [assay]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web"
  cache:
    key: assay-bugs
    paths: [bugs/**/*.json, .assay-cached]
    policy: pull
    # Merge requests need the cache of the protected main branch. Whoever may push a branch can then also replace it.
    unprotect: true

# The pipeline shows a warning if this job fails.
find-bugs:
  extends: .assay
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web" || $CI_PIPELINE_SOURCE == "merge_request_event"
  allow_failure: true
  script:
    - |
      if [ ! -f .assay-cached ]; then
        echo 'The cache has no folder of bugs. Unless no night has run yet, the folder was lost, and only committed bugs are replayed.'
        echo 'To restore it, commit bugs/ from the artifacts of an earlier job "verdict".'
        exit 1
      fi

replay:
  extends: .assay
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - npm ci --allow-git=all
    - BUILD
    # This fails if there is no folder. Run a pipeline once by hand on the main branch, or commit bugs/.
    - npx --no assay replay bugs
  artifacts:
    when: always
    paths: [results/]
    reports:
      junit: results/[0-9]*/junit.xml

# Hunts, and lists which of the merge request's changes ran. It only reads the folder of bugs.
change:
  extends: .assay
  stage: .post
  when: always
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  # The results of the replays do not belong to this job.
  dependencies: []
  variables:
    GIT_DEPTH: 0
  script:
    - npm ci --allow-git=all
    - BUILD
    # Only a pipeline for merged results has the first of these.
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
    - npx --no assay hunt NAME --backend sim --bugs bugs --budget 5m --changed-since "$base" --seed "$CI_PIPELINE_IID" || verdict=$?
    - test "${verdict:-0}" = 1 || exit "${verdict:-0}"
    # A new bug fails the job, unless the commit before the change has it too.
    - git checkout --quiet --force "$base"
    # A stale build would make the change's own bug look old.
    - git clean -dffxq --exclude=/bugs --exclude=/results --exclude=node_modules
    - (BUILD) || exit 1
    - npx --no assay replay results/latest --on-base --results results/base
  artifacts:
    when: always
    paths: [results/]
    reports:
      junit: results/*-hunt-*/junit.xml

hunt:
  extends: .assay
  parallel: 4
  script:
    - npm ci --allow-git=all
    - BUILD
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
  script:
    - npm ci --allow-git=all
    - before=$(cksum bugs/nights.json 2>&1 || true)
    - npx --no assay merge part-* --bugs bugs || verdict=$?
    - test "$(cksum bugs/nights.json 2>&1)" = "$before" || touch .assay-merged
    - npx --no assay serve --static
    - BUILD
    - npx --no assay replay bugs --pack results/archives --results replays || true
    - exit "${verdict:-0}"
  artifacts:
    when: always
    paths: [results/, bugs/, .assay-merged]
    reports:
      junit: results/*-hunt-*/junit.xml

# Only a night of the main branch that has updated the folder replaces the cache.
save-bugs:
  extends: .assay
  stage: .post
  needs: [verdict]
  when: always
  resource_group: assay-bugs
  rules:
    - if: ($CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web") && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  cache:
    policy: push
  script:
    - test -f .assay-merged
    - touch .assay-cached
