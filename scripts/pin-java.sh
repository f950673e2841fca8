# shellcheck shell=sh
# Sourced by scripts whose results must not depend on which other JDKs are installed. Unless JAVA_HOME is set, it selects
# the java on the path, because the launcher would prefer an installed Java 25, and those before 0.6.0 would not.
if [ -z "${JAVA_HOME:-}" ]; then
  JAVA_HOME=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')
fi
export JAVA_HOME
