<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.dure</groupId>
  <artifactId>dure-parent</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Dure parent</name>
  <description>The modules of Dure, and the versions and plugin settings that they share</description>

  <modules>
    <module>parent</module>
    <module>core/common</module>
    <module>core/storage</module>
    <module>core/metadata</module>
    <module>core/schema</module>
    <module>core/http</module>
    <module>core/node</module>
    <module>core/broker</module>
    <module>features/queues</module>
    <module>features/mirror</module>
    <module>features/registry</module>
    <module>features/backup</module>
    <module>apps/tools</module>
    <module>apps/cli</module>
    <module>apps/console</module>
    <module>apps/server</module>
    <module>testing/simulator</module>
    <module>testing/integration</module>
    <module>testing/structure</module>
    <module>testing/dure-test</module>
    <module>testing/s3-server</module>
    <module>testing/acceptance</module>
    <module>testing/bench</module>
    <module>testing/bench/micro</module>
  </modules>

  <!-- Versions are properties, not managed dependencies, so that the checks run Apache Kafka with its own library
       versions. -->
  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-23T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <kafka.version>4.4.0</kafka.version>
    <!-- The latest release that is complete on Maven Central: 4.4.0 lacks the file connectors, and older ones are
         incompatible with it. -->
    <kafka.complete.version>4.3.1</kafka.complete.version>
    <!-- dure-test works with these versions and later ones. -->
    <kafka.oldest.version>3.9.1</kafka.oldest.version>
    <junit.oldest.version>5.11.4</junit.oldest.version>
    <!-- The versions that kafka-clients depends on; raise them together with it. -->
    <lz4.version>1.11.2</lz4.version>
    <snappy.version>1.1.10.7</snappy.version>
    <zstd.version>1.5.7-17</zstd.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.6</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <cel.version>0.15.0</cel.version>
    <commons-io.version>2.22.0</commons-io.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <re2j.version>1.8</re2j.version>
    <aws-sdk.version>2.59.7</aws-sdk.version>
    <avro.version>1.12.2</avro.version>
    <protobuf.version>4.36.2</protobuf.version>
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <jose4j.version>0.9.6</jose4j.version>
    <prometheus.version>1.10.0</prometheus.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.5.0</archunit.version>
    <jackson.version>2.22.3</jackson.version>
    <log4j.version>2.25.4</log4j.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <async-profiler.version>4.5</async-profiler.version>
    <jmh.version>1.37</jmh.version>
    <errorprone.version>2.52.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>
  </properties>

  <build>
    <finalName>${project.artifactId}</finalName>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.6.3</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-toolchains-plugin</artifactId>
          <version>3.3.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <proc>none</proc>
            <showWarnings>false</showWarnings>
            <!-- The compiler runs in Maven's JVM, where later modules find it warm. If that JVM is older than Java 25,
                 each compilation starts a process, to which the -J options apply. -->
            <compilerArgs>
              <arg>-J-XX:+UseSerialGC</arg>
              <!-- The optimizing compiler would occupy a second CPU without making javac faster. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <!-- The launcher's initial heap of 8 MB causes hundreds of collections. -->
              <arg>-J-Xms512m</arg>
              <!-- Huge pages exist only on Linux. -->
              <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
              <arg>-J-XX:+UseTransparentHugePages</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <!-- A module that declares this plugin gets its libraries in target/lib. -->
          <executions>
            <execution>
              <id>runtime-libraries</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>copy-dependencies</goal>
              </goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <outputDirectory>${project.build.directory}/lib</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>sound-build</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.6,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requirePluginVersions/>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Maven itself may run on Java 17; compiling and testing is done by the JDK found here. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <java>
            <includes>
              <include>core/*/src/*/java/**/*.java</include>
              <include>features/*/src/*/java/**/*.java</include>
              <include>apps/*/src/*/java/**/*.java</include>
              <include>testing/*/src/*/java/**/*.java</include>
              <include>testing/bench/micro/src/*/java/**/*.java</include>
            </includes>
            <!-- Also removes unused imports. -->
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
            </googleJavaFormat>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Modules without sources, which only fetch Apache Kafka's server and test suites. -->
    <profile>
      <id>kafka</id>
      <modules>
        <module>testing/bench/kafka</module>
        <module>testing/bench/mirrormaker</module>
        <module>testing/acceptance/kafka</module>
        <module>testing/acceptance/suites/kafka</module>
        <module>testing/acceptance/suites/current</module>
      </modules>
    </profile>
    <!-- Modules that require the artifacts of ./dev package maven. The examples are standalone projects and do
         not have this parent. -->
    <profile>
      <id>packaged</id>
      <modules>
        <module>testing/dure-test/example</module>
        <module>testing/dure-test/spring-example</module>
      </modules>
    </profile>
  </profiles>
</project>
