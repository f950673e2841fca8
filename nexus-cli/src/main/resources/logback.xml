<!-- Default logging configuration. Set NEXUS_LOG_CONFIG or -Dlogback.configurationFile to use another file. -->
<configuration>
  <import class="ch.qos.logback.classic.encoder.PatternLayoutEncoder"/>
  <import class="ch.qos.logback.core.ConsoleAppender"/>
  <appender name="console" class="ConsoleAppender">
    <target>System.err</target>
    <encoder class="PatternLayoutEncoder">
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %-28logger{0} %msg %kvp%n%ex{12}</pattern>
    </encoder>
  </appender>
  <root level="${NEXUS_LOG_LEVEL:-INFO}">
    <appender-ref ref="console"/>
  </root>
  <logger name="io.nexus.api.metrics.SessionRuleLog" level="${NEXUS_LOG_RULES:-INHERITED}"/>
  <!-- Ratis is verbose at INFO. Nexus logs the important Raft events itself. -->
  <logger name="org.apache.ratis" level="${nexus.log.ratis:-WARN}"/>
  <!-- Ratis warns ten times a second while a peer is down. Nexus logs the outage once. -->
  <logger name="org.apache.ratis.grpc.server" level="${nexus.log.ratis:-ERROR}"/>
  <logger name="org.eclipse.jetty" level="WARN"/>
  <logger name="io.javalin" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- gRPC logs a stack trace for every failed lookup of a peer's name. Nexus logs the outage once. -->
  <logger name="io.grpc.internal.ManagedChannelImpl" level="ERROR"/>
  <logger name="org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl" level="ERROR"/>
  <!-- Netty warns on a host that has only a loopback interface. It needs a MAC address only for its channel ids. -->
  <logger name="io.grpc.netty.shaded.io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <logger name="org.apache.ratis.thirdparty.io.netty.util.internal.MacAddressUtil" level="ERROR"/>
</configuration>
