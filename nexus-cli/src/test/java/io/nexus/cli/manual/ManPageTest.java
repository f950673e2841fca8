package io.nexus.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.NexusCommand;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class ManPageTest {
    private static final CommandLine NEXUS = NexusCommand.commandLine();

    @Test
    void theMainPageListsTheCommandsAndExitCodes() {
        assertThat(ManPage.render(NEXUS))
                .startsWith(".TH NEXUS 1 ")
                .contains("\\fBnexus\\-allocate\\fR(1)", ".SH EXIT STATUS\n.TP\n\\fB0\\fR\nsuccess\n");
    }

    @Test
    void aNestedCommandHasItsOptionsExamplesAndParent() {
        CommandLine create = NEXUS.getSubcommands().get("pool").getSubcommands().get("create");

        assertThat(ManPage.name(create)).isEqualTo("nexus-pool-create");
        assertThat(ManPage.render(create))
                .contains(".SH SYNOPSIS\nnexus pool create ", "\\fB\\-\\-cidr\\fR=\\fI", "A DURATION is")
                .contains(".SH EXAMPLES\n.PP\nnexus pool create ")
                .endsWith(".SH SEE ALSO\n\\fBnexus\\-pool\\fR(1)\n");
    }

    @Test
    void textCannotBecomeARequestOrAnEscapeSequence() {
        assertThat(ManPage.escape("./data\n'a\\b' --x")).isEqualTo("\\&./data\n.br\n\\(aqa\\eb\\(aq \\-\\-x");
    }
}
