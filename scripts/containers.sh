# shellcheck shell=bash
# Docker and the base images for ./test --containers. Sourced after build.sh.

readonly IMAGE_SECONDS_MAX=600 # several times what one takes, or all stand-ins
readonly DOCKER_END_SECONDS_MAX=15
readonly STANDINS=$ROOT/../shared/containers/standin-images # builds local images under the public names, and starts Docker

# The base images that compose.yaml, the Dockerfiles and the tests name.
readonly ENGINE_IMAGES=(rabbitmq:4-management postgres:17)
readonly BASE_IMAGES=(debian:bookworm-slim mcr.microsoft.com/dotnet/sdk:11.0 mcr.microsoft.com/dotnet/aspnet:11.0 "${ENGINE_IMAGES[@]}")

# Pulls the images that are missing.
pull_images() { # IMAGE...
  local image
  for image; do { docker image inspect "$image" || timeout 120 docker pull --quiet "$image"; } >/dev/null 2>&1 || return 1; done
}

# Ends what a run of tests left that was interrupted.
remove_containers() { # PROJECT
  remove_project "$1"
  remove_project "$1-brokers"
  remove_project "$1-patroni"
  remove_project "$1-release"
}

remove_project() { # PROJECT
  docker info >/dev/null 2>&1 || return 0
  local label=com.docker.compose.project=$1
  docker ps --all --quiet --filter "label=$label" | xargs --no-run-if-empty docker rm --force --volumes >/dev/null 2>&1
  docker volume ls --quiet --filter "label=$label" | xargs --no-run-if-empty docker volume rm --force >/dev/null 2>&1
  docker network ls --quiet --filter "label=$label" | xargs --no-run-if-empty docker network rm >/dev/null 2>&1
  docker image ls --format '{{.Repository}}:{{.Tag}}' | grep -F "$1" | xargs --no-run-if-empty docker image rm --force >/dev/null 2>&1
}

# Makes the base images be there, or says why not and fails. On a new machine that takes minutes; what is made stays.
prepare_images() { # DIRECTORY
  if docker info >/dev/null 2>&1 && pull_images "${BASE_IMAGES[@]}"; then return 0; fi
  if [[ ! -x $STANDINS ]]; then
    say "Containers are not tested: they need Docker and the images ${BASE_IMAGES[*]}."
    return 1
  fi
  docker info >/dev/null 2>&1 || : >"$1/starts-docker"
  # Without the mark by which processes of this run are ended: somebody else may use Docker by then.
  local build=(env --unset=QUORATE_TEST_RUN timeout "$IMAGE_SECONDS_MAX" "$STANDINS")
  {
    # On a new machine apt has no lists yet, and the stand-ins' script reads the packages' address from them.
    apt-get indextargets 'Created-By: Packages' | grep -q . || apt-get update
    # The script can fail after it has built an image, and a second run resumes with the next one.
    "${build[@]}" || "${build[@]}"
  } >"$1/images.log" 2>&1 || {
    (($? != 124)) || die_with_log "$1/images.log" "building the base images timed out after $IMAGE_SECONDS_MAX s"
    tail -n 5 "$1/images.log" >&2
    say "Containers are not tested: building substitute base images failed (see above). The next run resumes the build."
    return 1
  }
}

# Debian's packages come before the programs in our own images. Made apart from these, their layers are there for the next run too.
prepare_layers() { # DIRECTORY
  local target
  mkdir -p "$1/nothing"
  for target in quorum executor; do
    timeout "$IMAGE_SECONDS_MAX" docker build --quiet --target "$target" --file "$1/Dockerfile" "$1/nothing" || return 1
  done
  timeout "$IMAGE_SECONDS_MAX" docker build --quiet "$ROOT/examples/containers/docker-gate"
}

# Finds compose and all images, or says why not and fails. Sets QUORATE_TEST_COMPOSE, and without --long QUORATE_TEST_DOCKERFILE.
prepare_containers() { # DIRECTORY
  if ((EUID != 0)); then
    say "Containers are not tested: the tests need root to inspect container networks and volumes."
    return 1
  fi
  prepare_images "$1" && find_compose || return 1
  install_missing amqp-tools=/usr/bin/amqp-publish curl=/usr/bin/curl postgresql-client=/usr/bin/psql
  if [[ -z ${QUORATE_TEST_LONG:-} ]]; then
    export QUORATE_TEST_DOCKERFILE=$1/Dockerfile
    write_dockerfile "$QUORATE_TEST_DOCKERFILE"
    prepare_layers "$1" >"$1/layers.log" 2>&1 || tail -n 5 "$1/layers.log" >&2
  fi
}

# Ends the Docker that this run started, unless somebody has containers in it by now.
end_docker() { # DIRECTORY
  local process
  [[ -e $1/starts-docker ]] && process=$(pgrep -x dockerd) || return 0
  if [[ -n $(docker ps --quiet) ]]; then
    say "Leaving Docker running: it has other containers."
    return 0
  fi
  kill "$process"
  timeout "$DOCKER_END_SECONDS_MAX" tail --pid="$process" --follow /dev/null || true
}

# The Dockerfile without its first stage, which would compile for two minutes what the tests were built with. --long does that.
write_dockerfile() { # FILE
  {
    sed '/^FROM ${SDK}/,$d' "$ROOT/deploy/containers/Dockerfile"
    printf 'FROM scratch AS build\nCOPY . /opt/quorate\n\n'
    sed -n '/^FROM ${ASPNET}/,$p' "$ROOT/deploy/containers/Dockerfile"
  } >"$1"
}

# Finds compose, or says that there is none and fails. Sets QUORATE_TEST_COMPOSE.
find_compose() {
  if docker compose version >/dev/null 2>&1; then
    export QUORATE_TEST_COMPOSE='docker compose'
  elif command -v docker-compose >/dev/null; then
    export QUORATE_TEST_COMPOSE=docker-compose
  else
    say "Containers are not tested: there is neither 'docker compose' nor docker-compose."
    return 1
  fi
}
