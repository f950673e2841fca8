package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.Confirm;
import io.nexus.statemachine.command.Command.Renew;
import io.nexus.statemachine.model.Attachment;

/** Encodes the renew and confirm commands for {@link CommandCodec}. */
final class RenewalCodec {
    static final int RENEW = 4;
    static final int CONFIRM = 9;
    /** Appends a generation. Each variant has its own type, so that existing log entries keep their encoding. */
    static final int RENEW_GENERATION = 24;
    /** Appends a generation, which may be 0, and the attachment. */
    static final int RENEW_ATTACHED = 26;
    /** Appends the attachment. */
    static final int CONFIRM_ATTACHED = 27;

    private RenewalCodec() {}

    static void write(ByteWriter writer, Renew renew) {
        boolean anyGeneration = renew.generation() == 0;
        boolean isAttached = !renew.attachment().isNone();
        int type = isAttached ? RENEW_ATTACHED : anyGeneration ? RENEW : RENEW_GENERATION;
        IdentityCodec.write(writer.u8(type).vint31(renew.instance()), renew.holder());
        writer.vint(renew.ttlSeconds());
        if (!anyGeneration || isAttached) {
            writer.vint31(renew.generation());
        }
        if (isAttached) {
            AllocationCodec.writeAttachment(writer, renew.attachment());
        }
    }

    static void write(ByteWriter writer, Confirm confirm) {
        boolean isAttached = !confirm.attachment().isNone();
        writer.u8(isAttached ? CONFIRM_ATTACHED : CONFIRM).vint31(confirm.instance());
        IdentityCodec.write(writer, confirm.holder());
        CommandCodec.writeOptional(writer, confirm.prefix());
        writer.u8(CommandCodec.allocTypeCode(confirm.type())).vint(confirm.ttlSeconds());
        if (isAttached) {
            AllocationCodec.writeAttachment(writer, confirm.attachment());
        }
    }

    static Command read(int type, ByteReader reader) {
        return switch (type) {
            case RENEW -> new Renew(reader.vint31(), IdentityCodec.read(reader), reader.vint(), 0, Attachment.NONE);
            case RENEW_GENERATION ->
                new Renew(
                        reader.vint31(),
                        IdentityCodec.read(reader),
                        reader.vint(),
                        CommandCodec.readGeneration(reader),
                        Attachment.NONE);
            case RENEW_ATTACHED ->
                new Renew(
                        reader.vint31(),
                        IdentityCodec.read(reader),
                        reader.vint(),
                        reader.vint31(),
                        readAttachment(reader));
            default ->
                new Confirm(
                        reader.vint31(),
                        IdentityCodec.read(reader),
                        CommandCodec.readOptional(reader),
                        CommandCodec.allocTypeOf(reader.u8()),
                        reader.vint(),
                        type == CONFIRM ? Attachment.NONE : readAttachment(reader));
        };
    }

    /** Reads a non-empty attachment. A command without one has another type, so that each has a single encoding. */
    private static Attachment readAttachment(ByteReader reader) {
        Attachment attachment = AllocationCodec.readAttachment(reader);
        if (attachment.isNone()) {
            throw reader.malformed("The command type requires an attachment");
        }
        return attachment;
    }
}
