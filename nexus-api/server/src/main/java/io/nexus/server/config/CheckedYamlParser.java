package io.nexus.server.config;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * A YAML parser that refuses valid YAML which Nexus would misread, or which would cost far more than the size of the file suggests.
 * It checks the parser's events, because the composed nodes no longer show where an alias or a tag stood.
 */
final class CheckedYamlParser implements Parser {
    /** The composer is recursive. */
    private static final int DEPTH_MAX = 64;

    /** Whoever reads the nodes processes a value once for each alias of it. */
    private static final int ALIASED_CHARACTERS_MAX = 8 << 20;

    /** The shortest punctuation around a value, which gives empty values a size too. */
    private static final int CHARACTERS_PER_VALUE = 2;

    /** The tags that leave the text of a value as it is written. */
    private static final Set<String> PLAIN_TAGS = Set.of("str", "int", "float", "bool", "null", "seq", "map", "merge");

    private static final Pattern LIST_ENTRY = Pattern.compile("\\s*-([\\s\\d]|$)");

    /** Ends the parsing. The message repeats no text of the file, because that text may be a secret. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final int line;
        final int column;

        RefusedException(int line, int column, String message) {
            super(message);
            this.line = line;
            this.column = column;
        }
    }

    private record OpenCollection(Optional<Anchor> anchor, long charactersBefore) {}

    private final Parser parser;
    private final String text;
    private final Deque<OpenCollection> open = new ArrayDeque<>();
    private final Map<Anchor, Long> anchoredCharacters = new HashMap<>();
    private List<String> lines = List.of();
    private long characters;
    private long aliasedCharacters;

    CheckedYamlParser(LoadSettings settings, String text) {
        this.parser = new ParserImpl(settings, new StreamReader(settings, text));
        this.text = text;
    }

    /** Returns how much longer the text would be if each alias so far were replaced by its value. */
    long aliasedCharacters() {
        return aliasedCharacters;
    }

    /** Returns a line of the text, counted from 0. Most files need none, so the text is split only on demand. */
    String line(int index) {
        if (lines.isEmpty()) {
            lines = text.lines().toList();
        }
        return index < lines.size() ? lines.get(index) : "";
    }

    @Override
    public boolean checkEvent(Event.ID id) {
        return parser.checkEvent(id);
    }

    @Override
    public Event peekEvent() {
        return parser.peekEvent();
    }

    @Override
    public boolean hasNext() {
        return parser.hasNext();
    }

    @Override
    public Event next() {
        Event event = parser.next();
        if (event instanceof ScalarEvent scalar) {
            checkTag(event, scalar.getTag());
            checkJoinedLines(scalar);
            long size = scalar.getValue().length() + (long) CHARACTERS_PER_VALUE;
            characters += size;
            scalar.getAnchor().ifPresent(anchor -> anchoredCharacters.put(anchor, size));
        } else if (event instanceof CollectionStartEvent start) {
            checkTag(event, start.getTag());
            open.push(new OpenCollection(start.getAnchor(), characters));
            characters += CHARACTERS_PER_VALUE;
            if (open.size() > DEPTH_MAX) {
                throw refusal(
                        event,
                        "not valid YAML for Nexus: lists or sections are nested too deeply; the limit is " + DEPTH_MAX
                                + " levels");
            }
        } else if (event instanceof CollectionEndEvent) {
            OpenCollection ended = open.pop();
            ended.anchor.ifPresent(anchor -> anchoredCharacters.put(anchor, characters - ended.charactersBefore));
        } else if (event instanceof AliasEvent alias) {
            countAlias(alias);
        }
        return event;
    }

    private void countAlias(AliasEvent alias) {
        if (open.stream().anyMatch(collection -> collection.anchor.equals(alias.getAnchor()))) {
            throw refusal(alias, "this alias is inside the value that it refers to");
        }
        long size = anchoredCharacters.getOrDefault(alias.getAlias(), 0L); // the composer reports an undefined alias
        characters += size;
        aliasedCharacters += size;
        if (aliasedCharacters > ALIASED_CHARACTERS_MAX) {
            throw refusal(
                    alias,
                    "the aliases up to here repeat more than " + (ALIASED_CHARACTERS_MAX >> 20)
                            + " MiB of text, which is the limit for one file");
        }
    }

    /** Without this check, {@code !include other.yaml} would be read as the text {@code other.yaml}. */
    private static void checkTag(Event event, Optional<String> tag) {
        if (tag.filter(name -> !name.equals("!")
                        && !(name.startsWith(Tag.PREFIX) && PLAIN_TAGS.contains(name.substring(Tag.PREFIX.length()))))
                .isPresent()) {
            throw refusal(
                    event,
                    "Nexus does not evaluate tags such as !include; write the value itself, and quote it if it begins with \"!\"");
        }
    }

    /**
     * YAML appends a list entry that is indented too far to the value above it, so two addresses would become a range. Other values
     * may span lines, because programs that write YAML wrap long text.
     */
    private void checkJoinedLines(ScalarEvent scalar) {
        int last = scalar.getEndMark().orElseThrow().getLine();
        for (int index = scalar.getStartMark().orElseThrow().getLine() + 1;
                scalar.isPlain() && index <= last;
                index++) {
            if (LIST_ENTRY.matcher(line(index)).lookingAt()) {
                throw new RefusedException(
                        index,
                        line(index).indexOf('-'),
                        "YAML joins this line to the value above it; indent it like the other entries of its list,"
                                + " or quote the value if the lines belong together");
            }
        }
    }

    private static RefusedException refusal(Event event, String message) {
        Mark mark = event.getStartMark().orElseThrow();
        return new RefusedException(mark.getLine(), mark.getColumn(), message);
    }
}
