/** The types and the session records that the RADIUS logic of all feature levels shares. */
@NullMarked
package io.nexus.api.service.radius.session;

import org.jspecify.annotations.NullMarked;
