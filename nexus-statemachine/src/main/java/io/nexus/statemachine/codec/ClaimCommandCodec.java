package io.nexus.statemachine.codec;

import io.nexus.crdt.Token;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;

/** Encodes {@link ClaimCommand}. */
final class ClaimCommandCodec {
    static final int CALL = 151;
    static final int DISCONNECT = 152;
    static final int RELEASE_DECLINES = 153;
    static final int CALL_5 = 166;

    private static final List<ClaimCommand.Caller.Key> KEYS = List.of(ClaimCommand.Caller.Key.values());

    private ClaimCommandCodec() {}

    static void write(ByteWriter writer, ClaimCommand command) {
        if (command instanceof ClaimCommand.Call call) {
            Token token = call.token();
            writer.u8(call.requiredFeatureLevel() == FeatureLevel.LEVEL_4 ? CALL : CALL_5)
                    .bool(call.hasBindingGeneration())
                    .bool(token != null);
            if (token != null) {
                writer.vint31(token.stream()).vint31(token.incarnation()).vint(token.seq());
            }
            writer.svint(call.caller().tenant()).bool(call.caller().synchronizes());
            if (call.requiredFeatureLevel() >= FeatureLevel.LEVEL_5) {
                writer.vint(call.caller().key().ordinal()).bool(call.needsOwnToken());
            }
            CommandCodec.write(writer, call.step());
        } else if (command instanceof ClaimCommand.Disconnect disconnect) {
            IdentityCodec.write(writer.u8(DISCONNECT).vint31(disconnect.instance()), disconnect.holder());
            writer.vint31(disconnect.generation());
        } else {
            writer.u8(RELEASE_DECLINES).vint31(((ClaimCommand.ReleaseDeclines) command).instance());
        }
    }

    static Command read(int type, ByteReader reader) {
        return switch (type) {
            case CALL -> readCall(reader, FeatureLevel.LEVEL_4);
            case CALL_5 -> readCall(reader, FeatureLevel.LEVEL_5);
            case DISCONNECT ->
                new ClaimCommand.Disconnect(reader.vint31(), IdentityCodec.read(reader), reader.vint31());
            default -> new ClaimCommand.ReleaseDeclines(reader.vint31());
        };
    }

    private static Command readCall(ByteReader reader, int featureLevel) {
        boolean isLevel5 = featureLevel >= FeatureLevel.LEVEL_5;
        boolean hasBindingGeneration = reader.bool();
        Token token = reader.bool() ? new Token(reader.vint31(), reader.vint31(), reader.vint()) : null;
        ClaimCommand.Caller caller = new ClaimCommand.Caller(
                reader.svint(),
                reader.bool(),
                featureLevel,
                isLevel5 ? KEYS.get(reader.vint(KEYS.size() - 1)) : ClaimCommand.Caller.Key.UNSTATED);
        boolean needsOwnToken = isLevel5 && reader.bool();
        int inner = reader.u8();
        if (DedupCodec.isWrapper(inner)
                || inner == CALL
                || inner == CALL_5
                || SessionCommandCodec.isLogin(inner)) { // bounds the recursion
            throw reader.malformed("Call cannot wrap type " + inner);
        }
        return new ClaimCommand.Call(
                CommandCodec.read(inner, reader), hasBindingGeneration, token, caller, needsOwnToken);
    }
}
