// This file is empty. The CMake targets that build the precompiled headers need a source file.
