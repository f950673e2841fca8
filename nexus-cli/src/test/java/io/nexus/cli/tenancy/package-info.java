/** Tests that one tenant cannot affect another. A tenant is a customer of the operator that has limited credentials. */
package io.nexus.cli.tenancy;
