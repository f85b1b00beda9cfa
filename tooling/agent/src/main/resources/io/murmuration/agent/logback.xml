<configuration>
  <!-- Logs go to the error stream, as text or as JSON: -Dmurmuration.log=text|json. The properties
       node and member of the context say who speaks. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <include resource="io/murmuration/agent/log-${murmuration.log:-text}.xml"/>

  <!-- Akka repeats for every stream that a peer is gone; membership says so once. Why a port
       cannot be bound it says too, with the setting to change. -->
  <logger name="akka" level="WARN"/>
  <logger name="akka.stream.Materializer" level="OFF"/>
  <logger name="akka.remote.artery" level="ERROR"/>
  <logger name="akka.cluster" level="ERROR"/>
  <logger name="akka.io" level="OFF"/>
  <root level="INFO"><appender-ref ref="log"/></root>
</configuration>
