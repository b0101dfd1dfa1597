recipe: 519eea05d17f
outputs:
  index/tiny/content.trained:
    centroids:
      float32 1x512: [0.0441942, 0.0268612, 0.0577563, 0.00194716, -0.00354337]
  index/tiny/motion.trained:
    centroids:
      float32 1x1536: [0.0255155, -0.0268614, -0.00271555, -4.42123e-05, 0.0256628]
