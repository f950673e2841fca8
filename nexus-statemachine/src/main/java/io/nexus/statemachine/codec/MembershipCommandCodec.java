package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.AddSegment;
import io.nexus.statemachine.command.Command.AdmitNode;
import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.BeginMove;
import io.nexus.statemachine.command.Command.ChangeNodeAddresses;
import io.nexus.statemachine.command.Command.IssueToken;
import io.nexus.statemachine.command.Command.MarkNode;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.command.Command.PreferOwner;
import io.nexus.statemachine.command.Command.RaiseFeatureLevel;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.ReplicaMove;
import org.jspecify.annotations.Nullable;

/** Encodes the commands for membership, replica moves and the feature level, for {@link CommandCodec}. */
final class MembershipCommandCodec {
    private static final int ISSUE_TOKEN = 38;
    private static final int ADMIT_NODE = 39;
    private static final int MARK_NODE = 40;
    private static final int BEGIN_MOVE = 41;
    private static final int ADVANCE_MOVE = 42;
    private static final int PREFER_LEADER = 43;
    private static final int RAISE_FEATURE_LEVEL = 64;
    private static final int CHANGE_NODE_ADDRESSES = 80;
    private static final int ADD_SEGMENT = 200;

    private MembershipCommandCodec() {}

    static void write(ByteWriter writer, MembershipCommand command) {
        if (command instanceof IssueToken issue) {
            writer.u8(ISSUE_TOKEN).string(issue.hash()).vint(issue.expiresMillis());
        } else if (command instanceof AdmitNode admit) {
            PlanCodec.writeNode(writer.u8(ADMIT_NODE), admit.node());
            writer.string(admit.tokenHash());
        } else if (command instanceof MarkNode mark) {
            writer.u8(MARK_NODE).string(mark.nodeId());
            writer.u8(code(mark.expected())).u8(code(mark.wanted()));
        } else if (command instanceof BeginMove begin) {
            writer.u8(BEGIN_MOVE).vint(begin.planVersion()).vint31(begin.segment());
            writer.string(begin.from()).string(begin.to());
        } else if (command instanceof AdvanceMove advance) {
            writer.u8(ADVANCE_MOVE).vint(advance.moveId());
            writer.u8(advance.done().code()).bool(advance.giveUp());
        } else if (command instanceof PreferOwner prefer) {
            writer.u8(PREFER_LEADER).vint(prefer.planVersion()).vint31(prefer.segment());
            writer.string(prefer.nodeId());
        } else if (command instanceof ChangeNodeAddresses change) {
            PlanCodec.writeNode(writer.u8(CHANGE_NODE_ADDRESSES).vint(change.planVersion()), change.node());
        } else if (command instanceof AddSegment add) {
            ListCodec.write(writer.u8(ADD_SEGMENT).vint(add.planVersion()), add.voters(), ByteWriter::string);
        } else if (command instanceof RaiseFeatureLevel raise) {
            writer.u8(RAISE_FEATURE_LEVEL).vint31(raise.level());
            ListCodec.write(writer, raise.confirmedNodeIds(), ByteWriter::string);
        }
    }

    static Command read(int type, ByteReader reader) {
        return switch (type) {
            case ISSUE_TOKEN -> new IssueToken(reader.string(), reader.vint());
            case ADMIT_NODE -> new AdmitNode(PlanCodec.readNode(reader), reader.string());
            case MARK_NODE -> new MarkNode(reader.string(), stateOf(reader.u8()), stateOf(reader.u8()));
            case BEGIN_MOVE -> new BeginMove(reader.vint(), reader.vint31(), reader.string(), reader.string());
            case ADVANCE_MOVE -> new AdvanceMove(reader.vint(), ReplicaMove.Phase.ofCode(reader.u8()), reader.bool());
            case PREFER_LEADER -> new PreferOwner(reader.vint(), reader.vint31(), reader.string());
            case CHANGE_NODE_ADDRESSES -> new ChangeNodeAddresses(reader.vint(), PlanCodec.readNode(reader));
            case ADD_SEGMENT -> new AddSegment(reader.vint(), ListCodec.read(reader, 1, ByteReader::string));
            case RAISE_FEATURE_LEVEL ->
                new RaiseFeatureLevel(reader.vint31(), ListCodec.read(reader, 1, ByteReader::string));
            default -> GroupCommandCodec.read(type, reader);
        };
    }

    private static int code(@Nullable MembershipState state) {
        return state == null ? 0 : state.code();
    }

    private static @Nullable MembershipState stateOf(int code) {
        return code == 0 ? null : MembershipState.ofCode(code);
    }
}
