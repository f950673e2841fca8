package io.nexus.statemachine.codec;

import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.BlockCommand.BindBlock;
import io.nexus.statemachine.command.BlockCommand.ReleaseBlocks;
import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.PoolRanges;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolExtent;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.ReplicaMove;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.model.UnplacedSessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Random values of every type that has a codec: whatever the types admit, sensible or not. */
public final class RandomModel {
    private static final int[] CHARACTERS = {'a', 'Z', '0', '-', ':', ' ', 0, 0xe9, 0x20ac, 0x1f600, 0x10ffff};

    private final SplittableRandom random;

    public RandomModel(SplittableRandom random) {
        this.random = random;
    }

    public Batch batch() {
        return new Batch(number(), list(20, () -> new Envelope(random.nextLong(), command())));
    }

    private Command claimCall() {
        Command step = switch (random.nextInt(3)) {
            case 0 -> new Command.Offer(count(), identity(), mac(), maybe(this::prefix), number(), attachment());
            case 1 -> new Command.Renew(count(), identity(), number(), generation(), attachment());
            default -> new Command.Release(count(), identity(), maybe(this::prefix), generation(), text());
        };
        ClaimCommand.Caller caller = caller();
        Command call = new ClaimCommand.Call(
                step,
                random.nextBoolean(),
                maybe(() -> new Token(random.nextInt(256), 1 + random.nextInt(9), number())),
                caller,
                caller.recordsScope() && random.nextBoolean());
        return random.nextBoolean() ? call : new LastResort(call);
    }

    private ClaimCommand.Caller caller() {
        ClaimCommand.Caller caller =
                new ClaimCommand.Caller(random.nextLong(1L << 62), random.nextBoolean(), 4 + random.nextInt(2));
        return switch (random.nextInt(4)) {
            case 0 -> ClaimCommand.Caller.withBngRole(caller.tenant());
            case 1 -> caller.withBoundKey();
            default -> caller;
        };
    }

    public TableToken tableToken() {
        return new TableToken(random.nextLong(), count(), number(), number());
    }

    public UnplacedSessions unplacedSessions() {
        return new UnplacedSessions(
                number(),
                number(),
                Stream.generate(() -> new UnplacedSessions.Range("space-" + random.nextInt(2), prefix()))
                        .limit(random.nextInt(2 * UnplacedSessions.RANGES_MAX))
                        .toList());
    }

    private PoolRanges poolRanges() {
        int first = random.nextInt(100_000);
        return new PoolRanges(List.of(new PoolRanges.Range(first, first + random.nextInt(100_000))));
    }

    private Command syncCall() {
        if (random.nextInt(4) == 0) {
            return new SyncCommand.BeginRelease("bng-" + count(), random.nextLong(), poolRanges());
        }
        int level = FeatureLevel.LEVEL_4 + random.nextInt(3);
        SyncCommand.Outside outside = level == FeatureLevel.LEVEL_4
                ? SyncCommand.Outside.NONE
                : new SyncCommand.Outside(unplacedSessions(), Map.of(count(), count()));
        return new SyncCommand.Call(
                "bng-" + count(),
                random.nextLong(),
                random.nextLong(),
                level == FeatureLevel.LEVEL_6 ? poolRanges() : PoolRanges.listing(List.of(count(), count())),
                maybe(() -> tablePage(outside)),
                level);
    }

    private SyncCommand.Page tablePage(SyncCommand.Outside outside) {
        return new SyncCommand.Page(
                tableToken(),
                random.nextLong(),
                random.nextInt(SyncCommand.PAGES_MAX),
                random.nextBoolean(),
                random.nextInt(),
                Stream.generate(() -> new Reclaim(
                                new Command.Allocate(
                                        count(), identity(), mac(), prefix(), maybe(this::allocType), 0, attachment()),
                                generation(),
                                random.nextInt(Integer.MAX_VALUE)))
                        .limit(random.nextInt(3))
                        .toList(),
                random.ints(random.nextInt(3)).boxed().toList(),
                Stream.generate(this::prefix).limit(random.nextInt(3)).toList(),
                outside);
    }

    public Command command() {
        return switch (random.nextInt(44)) {
            case 43 ->
                new SegmentListingStep.NoteFailure(
                        "bng-" + count(), count(), random.nextLong(), 1L + count(), "failure " + count());
            case 36 -> syncCall();
            case 40 ->
                new SyncCommand.OpenPoolAwaiting(
                        poolEntry(),
                        List.of(new SyncCommand.Lister("bng-" + count(), random.nextLong(), List.of(prefix()))),
                        random.nextBoolean());
            case 37 -> new SyncCommand.RequestTable(text(), random.nextLong());
            case 39 ->
                new ListingStep(
                        ListingStep.Action.values()[random.nextInt(ListingStep.Action.values().length)],
                        count(),
                        "bng-" + count(),
                        Bng.named("bng"),
                        new TableToken(random.nextLong(), count(), count(), count()),
                        count(),
                        count(),
                        List.of(new ListingStep.Entry(prefix(), text())),
                        random.nextBoolean() ? 0 : count());
            case 41 -> new SegmentListingStep.Survey(text(), List.of(count(), count()));
            case 42 ->
                new SegmentListingStep.CountIdle(
                        "bng-" + count(),
                        Bng.named("bng"),
                        new TableToken(random.nextLong(), count(), count(), count()),
                        count(),
                        1L + count(),
                        List.of(count()),
                        List.of(count(), count()));
            case 38 -> new SyncCommand.Waive(count(), text());
            case 33 -> claimCall();
            case 34 -> new ClaimCommand.Disconnect(count(), identity(), generation());
            case 35 -> new ClaimCommand.ReleaseDeclines(count());
            case 0 -> new Command.OpenPool(poolEntry());
            case 1 -> new Command.SealPool(count());
            case 2 ->
                new Command.Allocate(
                        count(),
                        identity(),
                        mac(),
                        maybe(this::prefix),
                        maybe(this::allocType),
                        number(),
                        attachment());
            case 26 ->
                new Command.DryRun(new Command.Allocate(
                        count(),
                        identity(),
                        mac(),
                        maybe(this::prefix),
                        maybe(this::allocType),
                        number(),
                        Attachment.NONE));
            case 3 -> new Command.Renew(count(), identity(), number(), generation(), attachment());
            case 4 -> new Command.Release(count(), identity(), maybe(this::prefix), generation(), text());
            case 5 ->
                new Command.Expire(
                        count(), random.longs(random.nextInt(50), 0, 1L << 32).toArray());
            case 6 -> new Command.Tick();
            case 7 -> new Command.FoundCluster(clusterPlan());
            case 8 -> new Command.CreatePool(poolSpec(), list(3, this::text));
            case 9 -> new Command.FindPool(text());
            case 10 -> new Command.RemovePool(count());
            case 11 -> new Command.Offer(count(), identity(), mac(), maybe(this::prefix), number(), attachment());
            case 12 ->
                new Command.Confirm(
                        count(), identity(), maybe(this::prefix), maybe(this::allocType), number(), attachment());
            case 17 -> new Command.UpdatePool(count(), count(), poolSpec());
            case 15 ->
                new Command.Reserve(
                        count(), prefix(), new Claimant(oneOf(Claimant.Kind.values()), text()), random.nextBoolean());
            case 16 -> new Command.Unreserve(count(), prefix(), random.nextBoolean());
            case 14 -> new Command.ForgetHistory(3, new long[] {1, count()}, new long[] {number(), number()});
            case 13 -> new Command.Decline(count(), identity(), maybe(this::prefix), generation(), text());
            case 18 -> new Command.IssueToken(text(), number());
            case 19 -> new Command.AdmitNode(nodeEntry(), text());
            case 20 ->
                new Command.MarkNode(
                        text(),
                        maybe(() -> oneOf(MembershipState.values())),
                        maybe(() -> oneOf(MembershipState.values())));
            case 21 -> new Command.BeginMove(number(), count(), text(), text());
            case 22 -> new Command.AdvanceMove(number(), oneOf(ReplicaMove.Phase.values()), random.nextBoolean());
            case 23 ->
                random.nextBoolean()
                        ? new Command.PreferOwner(number(), count(), text())
                        : new Command.AddSegment(number(), List.of(text(), text()));
            case 24 ->
                switch (random.nextInt(3)) {
                    case 0 -> new Command.ReleaseGateway(count(), text(), 0, Command.ReleaseGateway.UNDIVIDED);
                    case 1 ->
                        new Command.ReleaseGateway(count(), text(), 1 + number() / 2, Command.ReleaseGateway.UNDIVIDED);
                    default -> new Command.ReleaseGateway(count(), text(), 1 + number() / 2, number());
                };
            case 25 -> new Command.FinishRelease(count());
            case 27 -> new ShrinkPool(count(), count());
            case 28 -> new CatalogueCommand.BeginRemoval(count(), random.nextLong());
            case 29 -> new CatalogueCommand.GiveUpRemoval(count(), random.nextLong(), random.nextBoolean());
            case 30 -> new BindBlock(count(), prefix(), text(), random.nextBoolean());
            case 31 -> new ReleaseBlocks(count(), maybe(this::prefix), text());
            default -> new Command.ReplaceNode(text(), nodeEntry());
        };
    }

    public Outcome outcome() {
        if (random.nextBoolean()) {
            return new Outcome.Rejected(oneOf(Reason.values()), maybe(this::text), text());
        }
        if (random.nextInt(4) == 0) {
            return random.nextBoolean()
                    ? new Outcome.Predicted(oneOf(Prospect.values()), prefix())
                    : new Outcome.ReleasedPart(number(), number());
        }
        return new Outcome.Accepted(
                random.nextBoolean(),
                list(5, this::allocation),
                maybe(this::poolEntry),
                random.nextBoolean() ? 0 : number());
    }

    public Allocation allocation() {
        return new Allocation(
                text(),
                text(),
                count(),
                random.nextLong(1L << 32),
                prefix(),
                identity(),
                mac(),
                allocType(),
                number(),
                number(),
                number(),
                count(),
                count(),
                number(),
                random.nextLong(),
                oneOf(Stage.values()),
                attachment());
    }

    private Attachment attachment() {
        return random.nextBoolean() ? Attachment.NONE : new Attachment(text(), text());
    }

    public PoolEntry poolEntry() {
        return new PoolEntry(poolSpec(), count(), random.nextInt(65), count(), false);
    }

    public PoolSpec poolSpec() {
        Map<String, String> metadata = new TreeMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            metadata.put(text(), text());
        }
        Prefix cidr = prefix();
        PoolSpec spec = new PoolSpec(
                text(),
                text(),
                cidr,
                random.nextInt(129),
                maybe(this::prefix),
                list(5, this::range),
                list(3, this::prefix),
                number(),
                metadata,
                poolTerms(),
                prefix(),
                random.nextInt(2),
                random.nextBoolean() ? PoolExtent.of(cidr) : new PoolExtent(prefix(), maybe(this::prefix)),
                PoolOptions.DEFAULT);
        return random.nextInt(4) == 0
                ? spec.withOptions(spec.options().withBlockLength(count()).withSharedRange(maybe(this::range)))
                : spec;
    }

    private PoolTerms poolTerms() {
        return new PoolTerms(
                oneOf(AllocPolicy.values()),
                oneOf(HoldPolicy.values()),
                number(),
                number(),
                number(),
                Math.max(1, number()),
                count(),
                number(),
                random.nextBoolean(),
                Thresholds.NONE);
    }

    public ClusterPlan clusterPlan() {
        int segments = random.nextInt(20);
        List<List<String>> replicaSets = new ArrayList<>();
        for (int i = 0; i <= segments; i++) {
            replicaSets.add(list(4, this::text));
        }
        return new ClusterPlan(
                number(), text(), list(5, this::nodeEntry), segments, random.nextLong(), count(), count(), replicaSets);
    }

    public NodeEntry nodeEntry() {
        return new NodeEntry(text(), text(), text(), text(), text(), text());
    }

    public Identity identity() {
        byte[] duid = new byte[random.nextBoolean() ? 0 : random.nextInt(129)];
        random.nextBytes(duid);
        return new Identity(text(), duid, random.nextBoolean() ? 0 : random.nextInt());
    }

    public Prefix prefix() {
        return random.nextBoolean()
                ? Prefix.masked(Family.IPV4, 0, random.nextLong(1L << 32), random.nextInt(33))
                : Prefix.masked(Family.IPV6, random.nextLong(), random.nextLong(), random.nextInt(129));
    }

    private AddressRange range() {
        Prefix prefix = prefix();
        return random.nextBoolean()
                ? AddressRange.of(prefix)
                : new AddressRange(prefix.firstAddress(), prefix.firstAddress());
    }

    private AllocType allocType() {
        return oneOf(AllocType.values());
    }

    private byte[] mac() {
        byte[] mac = new byte[random.nextBoolean() ? 0 : 6];
        random.nextBytes(mac);
        return mac;
    }

    String text() {
        StringBuilder text = new StringBuilder();
        int alphabet = random.nextBoolean() ? 5 : CHARACTERS.length;
        for (int i = random.nextInt(12); i > 0; i--) {
            text.appendCodePoint(CHARACTERS[random.nextInt(alphabet)]);
        }
        return text.toString();
    }

    /** Small as often as large. */
    private long number() {
        return random.nextLong() >>> 1 + random.nextInt(63);
    }

    private int generation() {
        return random.nextBoolean() ? 0 : random.nextInt(Integer.MAX_VALUE);
    }

    private int count() {
        return random.nextInt() >>> 1 + random.nextInt(31);
    }

    private <T> @Nullable T maybe(Supplier<T> value) {
        return random.nextBoolean() ? value.get() : null;
    }

    private <T> List<T> list(int max, Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int i = random.nextInt(max + 1); i > 0; i--) {
            list.add(element.get());
        }
        return list;
    }

    private <T> T oneOf(T[] values) {
        return values[random.nextInt(values.length)];
    }
}
