package io.nexus.api.simulation;

import java.util.List;
import java.util.function.Function;

/** Everything that determines a run. The two functions draw from the seed. */
record Setup(
        long seed,
        int featureLevel,
        Population population,
        PoolSize poolSize,
        Function<RandomStream, Model> model,
        Function<RandomStream, Faults> faults) {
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

    static Setup of(long seed, int featureLevel, Population population) {
        Setup narrow = withoutLevel4Hazards(seed, featureLevel, population);
        return new Setup(
                seed,
                featureLevel,
                population,
                narrow.poolSize,
                narrow.model.andThen(model -> model.withLevel4Hazards(RandomStream.of(seed, "hazards"))),
                narrow.faults);
    }

    static Setup withoutLevel4Hazards(long seed, int featureLevel, Population population) {
        return new Setup(
                seed,
                featureLevel,
                population,
                SIZES.get(Math.floorMod(seed, SIZES.size())),
                MODELS.get(Math.floorMod(seed, MODELS.size())),
                Faults::random);
    }

    /** Returns the system properties that repeat a setup from {@link #of}. */
    String options() {
        return "-Dnexus.level=" + featureLevel + " -Dnexus.population=" + population + " -Dseed=" + seed;
    }
}
