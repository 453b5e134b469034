mainstay_system_test(system_backup_test MODULE tests.system.backup.backup_test LABELS system)
mainstay_system_test(system_backup_service_test MODULE tests.system.backup.service_test EACH_CASE
                     TIMED_CASES a_site_is_gone_and_comes_back a_repository_that_is_away_holds_up_nobody
                     LABELS system)
mainstay_system_test(system_backup_plan_test MODULE tests.system.backup.plan_test LABELS system)
mainstay_system_test(system_backup_damage_test MODULE tests.system.backup.damage_test FULL_SIZE MAINSTAY_BACKUP LABELS system)
mainstay_system_test(system_backup_take_over_test MODULE tests.system.backup.take_over_test LABELS system)
mainstay_system_test(system_backup_manual_test MODULE tests.system.backup.manual_test LABELS system)
mainstay_system_test(system_backup_drill_test MODULE tests.system.backup.drill_test EACH_CASE LABELS system)
mainstay_system_test(system_backup_places_test MODULE tests.system.backup.places_test LABELS system)
mainstay_system_test(system_backup_full_test MODULE tests.system.backup.full_test LABELS system)
mainstay_system_test(system_backup_memory_test MODULE tests.system.backup.memory_test UNSANITIZED LABELS system)
mainstay_system_test(system_backup_lineage_test MODULE tests.system.backup.lineage_test LABELS system)
mainstay_system_test(system_backup_regions_test MODULE tests.system.backup.regions_test EACH_CASE LABELS system)
