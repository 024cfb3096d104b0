# Copy into .gitlab-ci.yml and replace NAME by your system. For runs in Docker, add the service that `assay docs ci` shows.
# Assay must be a dependency of your project: `npx --no` never fetches a package of that name from the registry.
certify:
  image: node:24
  parallel: 4
  script:
    - npm ci
    - npx --no assay certify NAME --backend sim --seed "$CI_PIPELINE_IID" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --results "part-$CI_NODE_INDEX"
  artifacts:
    when: always
    paths: [part-*/]

verdict:
  image: node:24
  stage: .post
  when: always
  script:
    - npm ci
    - npx --no assay merge part-*
  artifacts:
    when: always
    paths: [results/]
    reports:
      junit: results/*-certify-*/junit.xml
