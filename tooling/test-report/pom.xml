<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>murmuration-test-report</artifactId>
  <name>Murmuration :: Test report</name>
  <description>What this project's build shows of its tests, and how it loads Error Prone.</description>
  <properties>
    <module.name>io.murmuration.testreport</module.name>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>
  <dependencies>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Without a processor path, javac looks for plugins on the class path, and finds the one that it is to compile. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Its check would warn that this module has no classes of tests. -->
          <useIncrementalCompilation>false</useIncrementalCompilation>
          <annotationProcessorPaths combine.self="merge" combine.children="append">
            <path><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>total</id>
      <activation><property><name>!quick</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version>
            <executions>
              <execution>
                <id>total</id><phase>test</phase><goals><goal>java</goal></goals>
                <configuration>
                  <mainClass>io.murmuration.testreport.Total</mainClass>
                  <arguments><argument>${test.results}</argument></arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
