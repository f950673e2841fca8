<!-- Writes the generated files of the packages. The dist profile runs this before it assembles tarball.xml. -->
<project name="generate" default="all">
  <property name="out" location="${dist.staging}/generated"/>

  <target name="all" depends="clean, natives, protos, manual"/>

  <target name="clean">
    <delete dir="${dist.staging}"/>
    <mkdir dir="${out}/lib/native"/>
  </target>

  <target name="architecture">
    <condition property="netty.arch" value="x86_64"><equals arg1="${dist.arch}" arg2="amd64"/></condition>
    <condition property="netty.arch" value="aarch_64"><equals arg1="${dist.arch}" arg2="arm64"/></condition>
    <fail unless="netty.arch" message="There are no packages for ${dist.arch}. Pass -Ddist.arch=amd64 or -Ddist.arch=arm64."/>
    <condition property="rocksdb.platform" value="linux64" else="linux-aarch64"><equals arg1="${dist.arch}" arg2="amd64"/></condition>
  </target>

  <!-- Moves a jar's libraries for this platform to lib/native and drops the others. The JVM loads them in place, so a node
       needs no directory that is both writable and executable. -->
  <macrodef name="split">
    <attribute name="jar"/>
    <attribute name="keep"/>
    <sequential>
      <local name="name"/>
      <basename property="name" file="@{jar}"/>
      <unzip src="@{jar}" dest="${out}/lib/native" failOnEmptyArchive="true">
        <patternset includes="@{keep}"/>
        <flattenmapper/>
      </unzip>
      <zip destfile="${out}/lib/${name}" modificationtime="2026-01-01 00:00">
        <zipfileset src="@{jar}" excludes="**/*.so,**/*.jnilib,**/*.dll"/>
      </zip>
    </sequential>
  </macrodef>

  <target name="natives" depends="architecture">
    <property name="netty.libraries" value="**/*_tcnative_linux_${netty.arch}.so,**/*_epoll_${netty.arch}.so"/>
    <parallel threadsPerProcessor="1">
      <split jar="${org.apache.ratis:ratis-thirdparty-misc:jar}" keep="${netty.libraries}"/>
      <split jar="${io.grpc:grpc-netty-shaded:jar}" keep="${netty.libraries}"/>
      <split jar="${org.rocksdb:rocksdbjni:jar}" keep="librocksdbjni-${rocksdb.platform}.so,librocksdbjni-${rocksdb.platform}-musl.so"/>
    </parallel>
    <fail message="A dependency has renamed its native libraries. Update src/assembly/generate.xml.">
      <condition><resourcecount when="ne" count="6"><fileset dir="${out}/lib/native"/></resourcecount></condition>
    </fail>
  </target>

  <!-- The API imports status.proto and returns the details in error_details.proto. protoc includes neither. -->
  <target name="protos">
    <unzip src="${com.google.api.grpc:proto-google-common-protos:jar}" dest="${out}/proto">
      <patternset includes="google/rpc/status.proto,google/rpc/error_details.proto"/>
    </unzip>
  </target>

  <target name="manual">
    <java classname="io.nexus.cli.manual.ManualWriter" classpathref="maven.runtime.classpath" fork="true" failonerror="true">
      <jvmarg value="-XX:TieredStopAtLevel=1"/>
      <arg file="${out}"/>
    </java>
  </target>
</project>
