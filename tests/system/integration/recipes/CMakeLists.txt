mainstay_system_test(integration_recipe_mirror_test MODULE tests.system.integration.recipes.mirror_test LABELS integration TIMEOUT 900)
mainstay_system_test(integration_recipe_opcua_test MODULE tests.system.integration.recipes.opcua_test LABELS integration TIMEOUT 1500)
mainstay_add_test(recipe_counting_test COMMAND node --test tests/system/integration/recipes/counting_test.js)
