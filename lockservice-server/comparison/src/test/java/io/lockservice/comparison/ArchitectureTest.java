package io.lockservice.comparison;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Which packages of the comparison may use which others. */
@AnalyzeClasses(packages = "io.lockservice.comparison", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** The pattern begins above the module's root package, so that this package is a slice too. */
    @ArchTest
    static final ArchRule NO_CYCLES_BETWEEN_PACKAGES =
            slices().matching("io.lockservice.(**)").should().beFreeOfCycles();
}
