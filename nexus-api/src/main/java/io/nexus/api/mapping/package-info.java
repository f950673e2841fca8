/** Pure conversions between service values and protobuf, JSON or CSV. */
@NullMarked
package io.nexus.api.mapping;

import org.jspecify.annotations.NullMarked;
