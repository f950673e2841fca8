package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;

/** Encodes {@link ListingStep}, {@link SegmentListingStep} and their outcomes. */
final class ListingCodec {
    /** The type byte of both. */
    static final int TYPE = 157;

    /** The type byte of a step of feature level 5 or later, which ends with the period. */
    static final int STEP_5 = 175;

    /** The type byte of a survey and of its outcome. */
    static final int SURVEY = 185;

    static final int COUNT_IDLE = 186;
    static final int NOTE_FAILURE = 191;

    private ListingCodec() {}

    static void write(ByteWriter out, SegmentListingStep step) {
        if (step instanceof SegmentListingStep.Survey survey) {
            ListCodec.write(out.u8(SURVEY).string(survey.label()), survey.pools(), ByteWriter::vint31);
        } else if (step instanceof SegmentListingStep.CountIdle count) {
            LeaseUsageCodec.writeBng(out.u8(COUNT_IDLE).string(count.label()), count.bng());
            SyncCodec.writeToken(out, count.token()).vint(count.ageMillis()).vint(count.periodMillis());
            ListCodec.write(out, count.shown(), ByteWriter::vint31);
            ListCodec.write(out, count.others(), ByteWriter::vint31);
        } else if (step instanceof SegmentListingStep.NoteFailure note) {
            out.u8(NOTE_FAILURE).string(note.label()).vint31(note.instance()).u64(note.tenant());
            out.vint(note.periodMillis()).string(note.reason());
        }
    }

    static SegmentListingStep readSegmentStep(int type, ByteReader in) {
        if (type == NOTE_FAILURE) {
            return new SegmentListingStep.NoteFailure(in.string(), in.vint31(), in.u64(), in.vint(), in.string());
        }
        return type == SURVEY
                ? new SegmentListingStep.Survey(in.string(), readInstances(in))
                : new SegmentListingStep.CountIdle(
                        in.string(),
                        LeaseUsageCodec.readBng(in),
                        SyncCodec.readToken(in),
                        in.vint(),
                        in.vint(),
                        readInstances(in),
                        readInstances(in));
    }

    private static List<Integer> readInstances(ByteReader in) {
        return ListCodec.read(in, 1, ByteReader::vint31);
    }

    static void writeOutcome(ByteWriter out, Outcome.Surveyed outcome) {
        ListCodec.write(SyncCodec.writeToken(out.u8(SURVEY), outcome.token()), outcome.used(), ByteWriter::vint31);
        out.bool(outcome.isOptedIn());
    }

    static Outcome readSurveyed(ByteReader in) {
        return new Outcome.Surveyed(SyncCodec.readToken(in), readInstances(in), in.bool());
    }

    static void write(ByteWriter out, ListingStep step) {
        boolean hasPeriod = step.requiredFeatureLevel() >= FeatureLevel.LEVEL_5;
        out.u8(hasPeriod ? STEP_5 : TYPE)
                .vint31(step.action().ordinal())
                .vint31(step.instance())
                .string(step.label());
        LeaseUsageCodec.writeBng(out, step.bng());
        SyncCodec.writeToken(out, step.token()).vint(step.ageMillis()).vint(step.fromUnit());
        ListCodec.write(out, step.entries(), (each, entry) -> {
            PrefixCodec.write(each, entry.address());
            each.string(entry.subscriber());
        });
        if (hasPeriod) {
            out.vint(step.periodMillis());
        }
    }

    static ListingStep read(int type, ByteReader in) {
        ListingStep step = new ListingStep(
                SyncCodec.readEnum(in, ListingStep.Action.values()),
                in.vint31(),
                in.string(),
                LeaseUsageCodec.readBng(in),
                SyncCodec.readToken(in),
                in.vint(),
                in.vint(),
                ListCodec.read(in, 1, each -> new ListingStep.Entry(PrefixCodec.read(each), each.string())),
                type == STEP_5 ? in.vint() : 0);
        if ((type == STEP_5) != (step.requiredFeatureLevel() >= FeatureLevel.LEVEL_5)) {
            throw in.malformed("listing step has the type of another feature level");
        }
        return step;
    }

    static void writeOutcome(ByteWriter out, Outcome.Compared outcome) {
        ListCodec.write(
                SyncCodec.writeToken(out.u8(TYPE), outcome.token()), outcome.findings(), ListingCodec::writeFinding);
        out.vint(outcome.nextUnit());
    }

    static Outcome readOutcome(ByteReader in) {
        return new Outcome.Compared(
                SyncCodec.readToken(in), ListCodec.read(in, 1, ListingCodec::readFinding), in.vint());
    }

    private static void writeFinding(ByteWriter out, ListingStep.Finding finding) {
        PrefixCodec.write(out, finding.address());
        out.vint31(finding.verdict().ordinal()).string(finding.subscriber()).string(finding.gateway());
        out.string(finding.session())
                .u64(finding.line())
                .bool(finding.isReported())
                .string(finding.replacedSession());
    }

    private static ListingStep.Finding readFinding(ByteReader in) {
        return new ListingStep.Finding(
                PrefixCodec.read(in),
                SyncCodec.readEnum(in, ListingStep.Verdict.values()),
                in.string(),
                in.string(),
                in.string(),
                in.u64(),
                in.bool(),
                in.string());
    }
}
