package io.nexus.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the links within the manual, and the {@link PrintedLinks} that lead to it. */
final class ManualLinksTest {
    private static final Path ROOT = Path.of("..");
    private static final Path README = Path.of("README.md");
    private static final Path INDEX = Path.of("docs/README.md");

    /** The packages have these files at the same paths. A link to any other file would break in an installation. */
    private static final List<String> PACKAGED = List.of("README.md", "LICENSE", "docs", "conf");

    private static final Map<Path, PageLinks> PAGES = new TreeMap<>();

    @BeforeAll
    static void readPages() throws IOException {
        PAGES.put(README, PageLinks.parse(Files.readString(ROOT.resolve(README))));
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                PAGES.put(ROOT.relativize(page), PageLinks.parse(Files.readString(page)));
            }
        }
    }

    @Test
    void everyRelativeLink_resolves() {
        List<String> broken = new ArrayList<>();
        PAGES.forEach((page, links) -> links.targets().stream()
                .filter(link -> !resolves(page, link))
                .forEach(link -> broken.add(page + ": " + link)));
        assertThat(broken)
                .as("links to a missing heading, or to a file that the packages lack")
                .isEmpty();
    }

    @Test
    void index_listsEveryPage() {
        Set<Path> unlisted = new TreeSet<>(PAGES.keySet());
        unlisted.removeAll(List.of(README, INDEX));
        PAGES.get(INDEX).targets().forEach(link -> unlisted.remove(file(INDEX, link)));
        assertThat(unlisted).as("pages that %s omits", INDEX).isEmpty();
    }

    @Test
    void everyLinkThatThisBuildPrints_resolves() throws IOException {
        assertThat(PrintedLinks.inTree(ROOT))
                .isNotEmpty()
                .filteredOn(link -> !resolves(README, link))
                .isEmpty();
    }

    @Test
    void missingOrUnpackagedTarget_doesNotResolve() {
        assertThat(List.of("missing.md", "#missing", "reference/cli.md#missing", "../pom.xml"))
                .noneMatch(link -> resolves(INDEX, link));
    }

    @Test
    void codeAndExternalLinks_areIgnored() {
        PageLinks page = PageLinks.parse("""
                # Run `nexus init`
                [`a`](a.md#b), `[c](c.md)` and [d](https://example.net)
                ```sh
                # [e](e.md)
                ```
                ## Run nexus init
                [f]: f.md
                """);
        assertThat(page)
                .isEqualTo(new PageLinks(List.of("a.md#b", "f.md"), Set.of("run-nexus-init", "run-nexus-init-1")));
    }

    @Test
    void quotedHeadingInAMessage_countsAsAnAnchor() {
        assertThat(PrintedLinks.inSource("""
                "See \\"Change a node's"
                        + " address\\" in docs/a.md, or /opt/nexus/docs/b.md#c."
                """)).containsExactly("docs/a.md#change-a-nodes-address", "docs/b.md#c");
    }

    private static boolean resolves(Path page, String link) {
        Path file = file(page, link);
        int hash = link.indexOf('#');
        if (hash >= 0) {
            return PAGES.containsKey(file) && PAGES.get(file).anchors().contains(link.substring(hash + 1));
        }
        return PACKAGED.stream().anyMatch(file::startsWith) && Files.exists(ROOT.resolve(file));
    }

    private static Path file(Path page, String link) {
        return link.startsWith("#")
                ? page
                : page.resolveSibling(link.replaceFirst("#.*", "")).normalize();
    }
}
