<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.nexus</groupId><artifactId>nexus</artifactId><version>0.1.0</version></parent>
  <artifactId>nexus-cli</artifactId>
  <description>The nexus command, packaging, architecture rules and system tests.</description>
  <dependencies>
    <dependency><groupId>io.nexus</groupId><artifactId>nexus-api</artifactId></dependency>
    <dependency><groupId>io.nexus</groupId><artifactId>nexus-statemachine</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <!-- The remaining run-time dependencies of the server in nexus-api, where they are optional. -->
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId><scope>runtime</scope>
      <!-- This artifact asks for other versions of these than the rest of gRPC does. -->
      <exclusions>
        <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-util</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.javalin</groupId><artifactId>javalin</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <!-- Only the benchmark jar uses these, and dist.xml puts them in lib/bench. Their own dependencies are excluded, so
         they cannot add or change a library of the server. jetcd-grpc supplies etcd's generated messages. -->
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <properties>
    <surefire.forks>2</surefire.forks>
    <dist.format>dir</dist.format>
    <dist.name>nexus</dist.name>
    <test.sources>src/test/java</test.sources>
  </properties>

  <build>
    <testSourceDirectory>${test.sources}</testSourceDirectory>
    <resources>
      <resource><directory>src/main/resources</directory><excludes><exclude>nexus-version.properties</exclude></excludes></resource>
      <resource><directory>src/main/resources</directory><includes><include>nexus-version.properties</include></includes><filtering>true</filtering></resource>
    </resources>
    <plugins>
      <!-- The rival benchmarks get a jar of their own, which a server never loads. BenchJarTest checks both lists. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <excludes>
                <exclude>io/nexus/cli/bench/baseline/**</exclude>
                <exclude>io/nexus/cli/bench/provider/**</exclude>
                <exclude>io/nexus/cli/bench/rivals/**</exclude>
                <exclude>META-INF/services/io.nexus.cli.bench.RivalBenchmarks</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <id>bench-jar</id>
            <goals><goal>jar</goal></goals>
            <configuration>
              <classifier>bench</classifier>
              <includes>
                <include>io/nexus/cli/bench/baseline/**</include>
                <include>io/nexus/cli/bench/provider/**</include>
                <include>io/nexus/cli/bench/rivals/**</include>
                <include>META-INF/services/io.nexus.cli.bench.RivalBenchmarks</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Lays out the distribution (bin, lib and conf) in target/nexus, or with -Pdist as a tar.gz. -->
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/assembly/dist.xml</descriptor></descriptors>
              <finalName>${dist.name}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>dist</id>
      <properties>
        <dist.format>tar.gz</dist.format>
        <dist.name>nexus-${project.version}</dist.name>
      </properties>
    </profile>
    <!-- Benchmarks of the inner parts, in src/jmh instead of src/test: mvn -q -Pjmh -DskipTests verify [-Djmh.args="Apply -f 2"] -->
    <profile>
      <id>jmh</id>
      <properties>
        <test.sources>src/jmh/java</test.sources>
        <jmh.args>-f 1 -wi 3 -w 1 -i 3 -r 1</jmh.args>
      </properties>
      <dependencies>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <annotationProcessorPaths combine.children="append">
                    <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>jmh</id>
                <phase>integration-test</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>java</executable>
                  <classpathScope>test</classpathScope>
                  <commandlineArgs>-cp %classpath org.openjdk.jmh.Main ${jmh.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Real processes under faults: mvn -Psystem verify -->
    <profile>
      <id>system</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <includes><include>**/*SystemTest.java</include></includes>
              <!-- The default is the main jar, which lacks the classes of the bench jar. -->
              <classesDirectory>${project.build.outputDirectory}</classesDirectory>
              <!-- A developer's own profile and API key must not reach the tests. -->
              <environmentVariables><NEXUS_PROFILE>/dev/null</NEXUS_PROFILE><NEXUS_API_KEY/></environmentVariables>
              <argLine>-Xmx512m</argLine>
              <redirectTestOutputToFile>false</redirectTestOutputToFile>
              <trimStackTrace>false</trimStackTrace>
              <systemPropertyVariables>
                <nexus.launcher>${project.basedir}/../scripts/nexus</nexus.launcher>
                <nexus.release>${nexus.release}</nexus.release>
              </systemPropertyVariables>
            </configuration>
            <executions>
              <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

</project>
