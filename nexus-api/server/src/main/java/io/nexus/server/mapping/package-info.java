/** Pure conversions between service values and protobuf, JSON or CSV. */
@NullMarked
package io.nexus.server.mapping;

import org.jspecify.annotations.NullMarked;
