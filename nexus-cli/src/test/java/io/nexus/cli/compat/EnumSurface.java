package io.nexus.cli.compat;

import io.nexus.cluster.error.StatusTable;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.RowKeys;
import java.lang.reflect.Method;
import java.util.List;

/** Describes the enum constants that reach a caller or a disk. */
final class EnumSurface {
    private EnumSurface() {}

    static Surface errorReasons() {
        Surface surface = new Surface();
        for (Reason reason : Reason.values()) {
            StatusTable.Row row = StatusTable.row(reason);
            surface.add(reason + " grpc " + row.grpc() + " http " + row.http() + " retryable " + row.retryable());
        }
        return surface;
    }

    /** The codecs store the ordinal or the {@code code()} of the enums in the model and row packages. */
    static Surface storedEnums() throws Exception {
        Surface surface = new Surface();
        for (Class<?> member : List.of(Reason.class, RowKeys.class)) {
            for (Class<?> type : ClassList.packageOf(member)) {
                if (type.isEnum()) {
                    addConstants(surface, type);
                }
            }
        }
        return surface;
    }

    private static void addConstants(Surface surface, Class<?> type) throws ReflectiveOperationException {
        Object[] constants = type.getEnumConstants();
        for (int ordinal = 0; ordinal < constants.length; ordinal++) {
            String name = type.getName() + " " + ((Enum<?>) constants[ordinal]).name();
            surface.add(name + " ordinal " + ordinal);
            for (Method method : type.getMethods()) {
                if (method.getName().equals("code")) {
                    surface.add(name + " code " + method.invoke(constants[ordinal]));
                }
            }
        }
    }
}
