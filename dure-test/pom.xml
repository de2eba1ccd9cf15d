<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.dure</groupId>
    <artifactId>dure-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <!-- Users get this library with packaging/dure-test.pom, which has no parent and adds the brokers' program. -->
  <artifactId>dure-test</artifactId>
  <name>dure-test</name>
  <description>A cluster of real Dure brokers inside tests</description>

  <properties>
    <!-- Projects test on this one and later ones. -->
    <maven.compiler.release>17</maven.compiler.release>
    <!-- The tests start the packaged program: ./dev package check maven runs them. -->
    <skipTests>true</skipTests>
  </properties>

  <dependencies>
    <!-- The project's own, whichever version it is. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>${kafka.oldest.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.oldest.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Runs the tests with the program that ./dev package maven has made. -->
    <profile>
      <id>packaged</id>
      <properties>
        <skipTests>false</skipTests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <dure.test.home>${project.basedir}/../target/program</dure.test.home>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
