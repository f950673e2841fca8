package io.nexus.server.simulation;

import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.function.Function;

/** Everything that determines a run. The two functions draw from the seed. */
record Setup(
        long seed,
        Population population,
        PoolSize poolSize,
        Function<RandomStream, Model> model,
        Function<RandomStream, Faults> faults,
        int featureLevel) {
    private static final List<Function<RandomStream, Model>> MODELS = List.of(
            Model::random,
            Model::impatient,
            Model::withDisasters,
            random -> Model.random(random).withQueuedRestarts(),
            random -> Model.impatient(random).withQueuedRestarts(),
            random -> Model.withDisasters(random).withQueuedRestarts(),
            random -> Model.impatient(random).withFailovers());

    private static final List<PoolSize> SIZES = List.of(PoolSize.values());

    /** This many consecutive seeds combine each model with each pool size, because the two counts are coprime. */
    static final int COMBINATIONS = MODELS.size() * SIZES.size();

    /** The cluster has the highest feature level, unless {@code nexus.level} asks for the released rules. */
    Setup(
            long seed,
            Population population,
            PoolSize poolSize,
            Function<RandomStream, Model> model,
            Function<RandomStream, Faults> faults) {
        this(seed, population, poolSize, model, faults, (int)
                SeedRange.property("nexus.level", FeatureLevel.HIGHEST, FeatureLevel.LEVEL_5, FeatureLevel.HIGHEST));
    }

    static Setup of(long seed, Population population) {
        return new Setup(
                seed,
                population,
                PoolSize.chosenOr(SIZES.get(Math.floorMod(seed, SIZES.size()))),
                MODELS.get(Math.floorMod(seed, MODELS.size()))
                        .andThen(model -> model.withIndependentHazards(RandomStream.of(seed, "hazards"))),
                Faults::random);
    }

    Setup atLevel(int level) {
        return new Setup(seed, population, poolSize, model, faults, level);
    }

    /** Returns the system properties that repeat a setup from {@link #of}. */
    String options() {
        return "-Dnexus.population=" + population + " -Dseed=" + seed
                + (PoolSize.isChosen() ? " -Dnexus.pools=" + poolSize : "")
                + (featureLevel == FeatureLevel.HIGHEST ? "" : " -Dnexus.level=" + featureLevel);
    }
}
