package io.nexus.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogConfigurationTest {
    @ParameterizedTest
    @ValueSource(strings = {"src/main/resources/logback.xml", "../conf/logback.xml"})
    void noCopyOfNettyWarnsAboutAMissingMacAddress(String file) throws Exception {
        LoggerContext context = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(file);

        for (String prefix : List.of("io.grpc.netty.shaded", "org.apache.ratis.thirdparty")) {
            Class<?> source = Class.forName(prefix + ".io.netty.util.internal.MacAddressUtil");
            assertThat(context.getLogger(source).getEffectiveLevel()).as(prefix).isEqualTo(Level.ERROR);
        }
    }
}
