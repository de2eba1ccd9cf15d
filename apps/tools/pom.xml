<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.dure</groupId>
    <artifactId>dure-module-parent</artifactId>
    <version>${revision}-SNAPSHOT</version>
    <relativePath>../../parent/pom.xml</relativePath>
  </parent>

  <artifactId>dure-tools</artifactId>
  <name>Dure tools</name>
  <description>Planning, cluster checks and record filters for the command line and the console</description>

  <dependencies>
    <dependency>
      <groupId>io.dure</groupId>
      <artifactId>dure-metadata</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.dure</groupId>
      <artifactId>dure-schema</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Reads CSV files. -->
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
      <version>${fastcsv.version}</version>
    </dependency>
    <dependency>
      <groupId>io.dure</groupId>
      <artifactId>dure-common</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dure</groupId>
      <artifactId>dure-metadata</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
