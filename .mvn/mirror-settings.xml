<?xml version="1.0" encoding="UTF-8"?>
<!-- The global settings of a Maven that ./dure has installed, if MVNW_REPOURL is set. With them, the libraries come from
     the same mirror as Maven itself. A mirror in the user's settings takes precedence. -->
<settings xmlns="http://maven.apache.org/SETTINGS/1.0.0">
  <mirrors>
    <mirror>
      <id>wrapper</id>
      <mirrorOf>*</mirrorOf>
      <url>${env.MVNW_REPOURL}</url>
    </mirror>
  </mirrors>
  <servers>
    <server>
      <id>wrapper</id>
      <username>${env.MVNW_USERNAME}</username>
      <password>${env.MVNW_PASSWORD}</password>
    </server>
  </servers>
</settings>
